//! Reads single fields of an X.509 certificate of any version (RFC 5280). Nothing is verified here.

#![expect(
    clippy::redundant_closure_for_method_calls,
    reason = "the path of a reader's method is not general over its lifetimes"
)]

use tokio_rustls::rustls::pki_types::{SubjectPublicKeyInfoDer, alg_id};
use yasna::Tag;

/// What swarmlab can do, for the end of an error.
pub(super) const USABLE_KEYS: &str = "it takes P-256, P-384, Ed25519, and RSA from 2048 bits";

/// The first byte of the fields `version` and `extensions`.
const VERSION: u8 = 0xa0;
const EXTENSIONS: u8 = 0xa3;
/// How the extension `basicConstraints` begins.
const BASIC_CONSTRAINTS: &[u8] = &[0x06, 0x03, 0x55, 0x1d, 0x13];
const TRUE: &[u8] = &[0x01, 0x01, 0xff];
const RSA_BITS_MIN: usize = 2048;

/// The signed part of a certificate.
pub(super) struct CertificateFields {
    /// The whole part, as it is signed.
    pub(super) signed: Vec<u8>,
    /// Whether the certificate is of version 1, which has no extensions.
    pub(super) is_first_version: bool,
    validity: Vec<u8>,
    pub(super) key: SubjectPublicKeyInfoDer<'static>,
    extensions: Option<Vec<u8>>,
}

/// The encoded elements of a sequence.
fn elements(der: &[u8]) -> Option<Vec<Vec<u8>>> {
    yasna::parse_der(der, |sequence| {
        sequence.collect_sequence_of(|element| element.read_der())
    })
    .ok()
}

/// An encoded value without its tag and length.
fn content(der: &[u8]) -> Option<Vec<u8>> {
    let value = yasna::parse_der(der, |it| it.read_tagged_der()).ok()?;
    Some(value.value().to_vec())
}

/// Decodes a time into the form `20270301120000Z`.
fn time_with_century(der: &[u8]) -> Option<String> {
    const SHORT_LENGTH: usize = "YYMMDDHHMMSSZ".len();

    let text = String::from_utf8(content(der)?).ok()?;
    // The short form is for the years from 1950 to 2049.
    let century = match text.len() {
        SHORT_LENGTH if text.as_str() < "50" => "20",
        SHORT_LENGTH => "19",
        _ => "",
    };
    Some(format!("{century}{text}"))
}

/// Returns the size of the RSA key in a bit string, rounded up to whole bytes.
fn rsa_key_bits(bit_string: &[u8]) -> Option<usize> {
    let bytes = content(bit_string)?;
    let (_unused_bit_count, key) = bytes.split_first()?;
    let modulus = content(elements(key)?.first()?)?;
    Some(8 * modulus.iter().skip_while(|byte| **byte == 0).count())
}

impl CertificateFields {
    pub(super) fn of(certificate: &[u8]) -> Option<Self> {
        let signed = elements(certificate)?.into_iter().next()?;
        let signed_fields = elements(&signed)?;

        // Version 1 leaves out the field `version`.
        let is_first_version = signed_fields.first()?.first() != Some(&VERSION);
        let fields = if is_first_version {
            &signed_fields[..]
        } else {
            &signed_fields[1..]
        };
        let [_serial, _algorithm, _issuer, validity, _subject, key, ..] = fields else {
            return None;
        };

        Some(Self {
            is_first_version,
            validity: validity.clone(),
            key: key.clone().into(),
            extensions: fields
                .last()
                .filter(|field| field.first() == Some(&EXTENSIONS))
                .cloned(),
            signed,
        })
    }

    /// Whether a time such as `20270301120000Z` is within the certificate's dates.
    pub(super) fn is_valid_at(&self, now: &str) -> bool {
        let times: Vec<String> = elements(&self.validity)
            .unwrap_or_default()
            .iter()
            .filter_map(|der| time_with_century(der))
            .collect();
        matches!(&times[..], [from, to] if (from.as_str()..=to.as_str()).contains(&now))
    }

    /// Names the kind of the certificate's key, if swarmlab cannot use that.
    pub(super) fn unusable_key(&self) -> Option<String> {
        let [algorithm, key] = &elements(&self.key)?[..] else {
            return None;
        };
        let algorithm = content(algorithm)?;
        if algorithm == *alg_id::RSA_ENCRYPTION {
            let bits = rsa_key_bits(key)?;
            return (bits < RSA_BITS_MIN).then(|| format!("an RSA key of {bits} bits"));
        }

        let usable = [alg_id::ECDSA_P256, alg_id::ECDSA_P384, alg_id::ED25519];
        if usable.iter().any(|id| **id == algorithm) {
            return None;
        }

        let unusable = [
            (alg_id::ECDSA_P521, "a P-521 key"),
            (alg_id::ECDSA_P256K1, "a secp256k1 key"),
            (alg_id::ED448, "an Ed448 key"),
        ];
        let kind = match unusable.into_iter().find(|(id, _)| **id == algorithm) {
            Some((_, kind)) => kind,
            None => "a key of a rare kind",
        };
        Some(kind.to_owned())
    }

    /// Returns the position in [`Self::signed`] of the byte that says `CA:TRUE`, if there is one.
    pub(super) fn authority_flag(&self) -> Option<usize> {
        let list = yasna::parse_der(self.extensions.as_ref()?, |field| {
            field.read_tagged(Tag::context(3), |list| list.read_der())
        });
        let extensions = elements(&list.ok()?)?;

        // The extensions are the end of the signed part, and each ends with its value.
        let mut end = self.signed.len();
        for extension in extensions.iter().rev() {
            let parts = elements(extension)?;
            if parts.first()? == BASIC_CONSTRAINTS {
                let constraints = content(&content(parts.last()?)?)?;
                if !constraints.starts_with(TRUE) {
                    return None;
                }
                let constraints_start = end - constraints.len();
                return Some(constraints_start + TRUE.len() - 1);
            }
            end -= extension.len();
        }
        None
    }
}
