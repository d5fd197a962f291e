//! Root certificates, as printed by `docker swarm ca` (`ca/certificates.go`).
//!
//! A certificate is generated from the seed. It has the structure, names and dates of a real one,
//! so tools can parse it. It has no valid key or signature, since cryptography is not simulated.

use std::fmt::Write;

use sha2::{Digest, Sha256};

use crate::base::rng::Stream;
use crate::base::time::{SECOND, SimTime};
use crate::state::api::to_base64;
use crate::state::model::Root;

/// The subject of a root certificate (`ca/certificates.go` DefaultRootCN).
const COMMON_NAME: &str = "swarm-ca";
/// The root certificate's validity (`RootCAExpiration`): 20 years of 365 days.
const VALID_SECONDS: u64 = 630_720_000;
/// The number of random 16-byte blocks per certificate.
const BLOCKS: u32 = 16;

/// A root certificate in PEM format.
pub(crate) fn root_certificate(seed: u64, root: Root) -> String {
    let text = to_base64(&der(seed, root));
    let mut pem = "-----BEGIN CERTIFICATE-----\n".to_owned();
    for line in text.as_bytes().chunks(64) {
        pem.extend(line.iter().map(|&digit| char::from(digit)));
        pem.push('\n');
    }
    pem + "-----END CERTIFICATE-----\n"
}

/// The SHA-256 digest of a root certificate's text.
pub(crate) fn root_digest(seed: u64, root: Root) -> [u8; 32] {
    Sha256::digest(root_certificate(seed, root).as_bytes()).into()
}

/// The issuer of a certificate, as in the Docker API.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Issuer {
    /// The subject, base64-encoded DER.
    pub subject: String,
    /// The public key, base64-encoded DER.
    pub public_key: String,
}

/// The issuer that corresponds to a root certificate.
pub(crate) fn issuer(seed: u64, root: Root) -> Issuer {
    Issuer {
        subject: to_base64(&name()),
        public_key: to_base64(&public_key(seed, root)),
    }
}

/// Formats a digest as hexadecimal digits.
pub(crate) fn digest_hex(digest: [u8; 32]) -> String {
    digest.iter().fold(String::new(), |mut text, byte| {
        let _ = write!(text, "{byte:02x}");
        text
    })
}

/// ASN.1 tags.
mod tag {
    pub(super) const INTEGER: u8 = 0x02;
    pub(super) const BIT_STRING: u8 = 0x03;
    pub(super) const OCTET_STRING: u8 = 0x04;
    pub(super) const OID: u8 = 0x06;
    pub(super) const PRINTABLE: u8 = 0x13;
    pub(super) const UTC_TIME: u8 = 0x17;
    pub(super) const TIME: u8 = 0x18;
    pub(super) const SEQUENCE: u8 = 0x30;
    pub(super) const SET: u8 = 0x31;
    pub(super) const VERSION: u8 = 0xa0;
    pub(super) const EXTENSIONS: u8 = 0xa3;
}

/// The first of the two random blocks of each part of a certificate.
mod block {
    pub(super) const SERIAL: u32 = 0;
    pub(super) const KEY_X: u32 = 2;
    pub(super) const KEY_Y: u32 = 4;
    pub(super) const KEY_ID: u32 = 6;
    pub(super) const SIGNATURE_R: u32 = 8;
    pub(super) const SIGNATURE_S: u32 = 10;
}

/// `ecdsa-with-SHA256`.
const SIGNED_WITH: &[u8] = &[0x2a, 0x86, 0x48, 0xce, 0x3d, 0x04, 0x03, 0x02];
/// `id-ecPublicKey`.
const EC_KEY: &[u8] = &[0x2a, 0x86, 0x48, 0xce, 0x3d, 0x02, 0x01];
/// `prime256v1`.
const P256: &[u8] = &[0x2a, 0x86, 0x48, 0xce, 0x3d, 0x03, 0x01, 0x07];
/// `commonName`.
const CN: &[u8] = &[0x55, 0x04, 0x03];
/// `keyUsage`.
const KEY_USAGE: &[u8] = &[0x55, 0x1d, 0x0f];
/// `basicConstraints`.
const BASIC_CONSTRAINTS: &[u8] = &[0x55, 0x1d, 0x13];
/// `subjectKeyIdentifier`.
const SUBJECT_KEY_ID: &[u8] = &[0x55, 0x1d, 0x0e];

/// The encoded boolean `true`.
const TRUE: &[u8] = &[0x01, 0x01, 0xff];
/// The encoded key usages `keyCertSign` and `cRLSign`.
const CA_KEY_USAGES: &[u8] = &[0x03, 0x02, 0x01, 0x06];
/// The encoded version of X.509 v3.
const VERSION_3: &[u8] = &[tag::INTEGER, 1, 2];
/// The first byte of a bit string that consists of whole bytes.
const NO_UNUSED_BITS: u8 = 0;
/// The first byte of a curve point that has both coordinates.
const UNCOMPRESSED_POINT: u8 = 4;
/// The length of a serial number and of a key identifier.
const ID_BYTES: usize = 20;

/// Encodes a value: tag, length, content.
fn value(tag: u8, parts: &[&[u8]]) -> Vec<u8> {
    let content = parts.concat();
    let mut encoded = vec![tag];

    // A length from 128 on is preceded by 0x80 plus the number of its bytes.
    let [.., high, low] = content.len().to_be_bytes();
    match content.len() {
        0..0x80 => encoded.push(low),
        0x80..0x100 => encoded.extend([0x81, low]),
        _ => encoded.extend([0x82, high, low]),
    }

    encoded.extend(content);
    encoded
}

fn sequence(parts: &[&[u8]]) -> Vec<u8> {
    value(tag::SEQUENCE, parts)
}

fn oid(id: &[u8]) -> Vec<u8> {
    value(tag::OID, &[id])
}

/// Encodes a positive integer of fixed length; the highest bit is the sign.
fn integer(mut bytes: Vec<u8>) -> Vec<u8> {
    if let Some(first) = bytes.first_mut() {
        *first = *first & 0x7f | 0x40;
    }
    value(tag::INTEGER, &[&bytes])
}

/// The subject `CN=swarm-ca`.
fn name() -> Vec<u8> {
    let text = value(tag::PRINTABLE, &[COMMON_NAME.as_bytes()]);
    sequence(&[&value(tag::SET, &[&sequence(&[&oid(CN), &text])])])
}

/// Encodes a time: with a two-digit year until 2049, then with four digits.
fn moment(time: SimTime) -> Vec<u8> {
    let text = time.to_rfc3339();
    let digits: String = text
        .split('.')
        .next()
        .unwrap_or_default()
        .chars()
        .filter(char::is_ascii_digit)
        .collect();
    if digits.as_str() < "2050" {
        value(tag::UTC_TIME, &[&digits.as_bytes()[2..], b"Z"])
    } else {
        value(tag::TIME, &[digits.as_bytes(), b"Z"])
    }
}

/// Two of the random blocks of a certificate.
fn bytes_of(seed: u64, root: Root, block: u32) -> Vec<u8> {
    let stream = Stream::new(seed, "root certificates");
    let first = root.number.wrapping_mul(BLOCKS).wrapping_add(block);
    let blocks = [stream.block_at(first), stream.block_at(first + 1)];
    blocks
        .iter()
        .flat_map(|block| block.to_be_bytes())
        .collect()
}

fn public_key(seed: u64, root: Root) -> Vec<u8> {
    let x = bytes_of(seed, root, block::KEY_X);
    let y = bytes_of(seed, root, block::KEY_Y);
    sequence(&[
        &sequence(&[&oid(EC_KEY), &oid(P256)]),
        &value(
            tag::BIT_STRING,
            &[&[NO_UNUSED_BITS, UNCOMPRESSED_POINT], &x, &y],
        ),
    ])
}

/// Encodes the extensions that make a certificate that of a CA.
fn extensions(key_id: &[u8]) -> Vec<u8> {
    let extension = |id: &[u8], critical: &[u8], content: &[u8]| {
        sequence(&[&oid(id), critical, &value(tag::OCTET_STRING, &[content])])
    };
    let list = sequence(&[
        &extension(KEY_USAGE, TRUE, CA_KEY_USAGES),
        &extension(BASIC_CONSTRAINTS, TRUE, &sequence(&[TRUE])),
        &extension(SUBJECT_KEY_ID, &[], &value(tag::OCTET_STRING, &[key_id])),
    ]);
    value(tag::EXTENSIONS, &[&list])
}

/// Encodes a self-signed certificate in DER.
fn der(seed: u64, root: Root) -> Vec<u8> {
    let random = |block| bytes_of(seed, root, block);
    let algorithm = sequence(&[&oid(SIGNED_WITH)]);

    let since = moment(root.created_at);
    let until = moment(root.created_at + VALID_SECONDS * SECOND);
    let body = sequence(&[
        &value(tag::VERSION, &[VERSION_3]),
        &integer(random(block::SERIAL)[..ID_BYTES].to_vec()),
        &algorithm,
        &name(), // The issuer.
        &sequence(&[&since, &until]),
        &name(), // The subject.
        &public_key(seed, root),
        &extensions(&random(block::KEY_ID)[..ID_BYTES]),
    ]);

    let r = integer(random(block::SIGNATURE_R));
    let s = integer(random(block::SIGNATURE_S));
    let signature = value(tag::BIT_STRING, &[&[NO_UNUSED_BITS], &sequence(&[&r, &s])]);
    sequence(&[&body, &algorithm, &signature])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::DAY;

    #[test]
    fn a_certificate_has_the_shape_of_a_real_one() {
        let root = Root::default();
        let pem = root_certificate(1, root);
        assert!(
            pem.starts_with("-----BEGIN CERTIFICATE-----\nMIIB"),
            "{pem}"
        );
        assert!(pem.lines().all(|line| line.len() <= 64), "{pem}");
        let der = der(1, root);
        // The outermost length covers the whole certificate.
        assert_eq!(der[..2], [tag::SEQUENCE, 0x82]);
        assert_eq!(
            usize::from(der[2]) * 256 + usize::from(der[3]) + 4,
            der.len()
        );
        // The name is encoded as in the API of a real engine.
        assert_eq!(to_base64(&name()), "MBMxETAPBgNVBAMTCHN3YXJtLWNh");
    }

    #[test]
    fn root_digests_differ_by_seed_and_number() {
        let first = root_digest(1, Root::default());
        assert_eq!(first, root_digest(1, Root::default()));
        assert_ne!(first, root_digest(2, Root::default()));
        let second = Root {
            number: 1,
            ..Root::default()
        };
        assert_ne!(first, root_digest(1, second));
    }

    #[test]
    fn years_after_2049_have_four_digits() {
        let text = |time: SimTime| String::from_utf8_lossy(&moment(time)[2..]).into_owned();
        assert_eq!(text(SimTime::ZERO), "260101000000Z");
        assert_eq!(text(SimTime::ZERO + 8766 * DAY), "20500101000000Z");
    }
}
