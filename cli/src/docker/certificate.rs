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
    /// All of it, as it is signed.
    pub(super) signed: Vec<u8>,
    /// Whether it is of version 1, which has no extensions.
    pub(super) is_first_version: bool,
    validity: Vec<u8>,
    pub(super) key: SubjectPublicKeyInfoDer<'static>,
    extensions: Option<Vec<u8>>,
}

/// The encoded elements of a sequence.
fn elements(der: &[u8]) -> Option<Vec<Vec<u8>>> {
    yasna::parse_der(der, |it| it.collect_sequence_of(|it| it.read_der())).ok()
}

/// An encoded value without its tag and length.
fn content(der: &[u8]) -> Option<Vec<u8>> {
    let value = yasna::parse_der(der, |it| it.read_tagged_der()).ok()?;
    Some(value.value().to_vec())
}

impl CertificateFields {
    pub(super) fn of(certificate: &[u8]) -> Option<Self> {
        let signed = elements(certificate)?.into_iter().next()?;
        let all = elements(&signed)?;
        let is_first_version = all.first()?.first() != Some(&VERSION);
        // The serial number, the algorithm, the issuer, the validity, the subject, the key.
        let fields = &all[usize::from(!is_first_version)..];
        Some(Self {
            is_first_version,
            validity: fields.get(3)?.clone(),
            key: fields.get(5)?.clone().into(),
            extensions: fields
                .last()
                .filter(|it| it.first() == Some(&EXTENSIONS))
                .cloned(),
            signed,
        })
    }

    /// Whether a time such as `20270301120000Z` is within its dates.
    pub(super) fn is_valid_at(&self, now: &str) -> bool {
        let time = |der: &Vec<u8>| {
            let text = String::from_utf8(content(der)?).ok()?;
            // The short form is for the years from 1950 to 2049.
            let century = match text.len() {
                13 if text.as_str() < "50" => "20",
                13 => "19",
                _ => "",
            };
            Some(format!("{century}{text}"))
        };
        let times = elements(&self.validity).unwrap_or_default();
        let times: Vec<String> = times.iter().filter_map(time).collect();
        matches!(&times[..], [from, to] if (from.as_str()..=to.as_str()).contains(&now))
    }

    /// The kind of its key, if swarmlab cannot use that.
    pub(super) fn unusable_key(&self) -> Option<String> {
        let [algorithm, key] = &elements(&self.key)?[..] else {
            return None;
        };
        let algorithm = content(algorithm)?;
        if algorithm == *alg_id::RSA_ENCRYPTION {
            let modulus = content(elements(content(key)?.get(1..)?)?.first()?)?;
            let bits = 8 * modulus.iter().skip_while(|it| **it == 0).count();
            return (bits < RSA_BITS_MIN).then(|| format!("an RSA key of {bits} bits"));
        }
        let kinds = [
            (alg_id::ECDSA_P256, None),
            (alg_id::ECDSA_P384, None),
            (alg_id::ED25519, None),
            (alg_id::ECDSA_P521, Some("a P-521 key")),
            (alg_id::ECDSA_P256K1, Some("a secp256k1 key")),
            (alg_id::ED448, Some("an Ed448 key")),
        ];
        let kind = kinds.iter().find(|(id, _)| **id == algorithm);
        kind.map_or(Some("a key of a rare kind"), |it| it.1)
            .map(str::to_owned)
    }

    /// If it says `CA:TRUE`: the position of the byte with that value in [`Self::signed`].
    pub(super) fn authority_flag(&self) -> Option<usize> {
        let list = yasna::parse_der(self.extensions.as_ref()?, |it| {
            it.read_tagged(Tag::context(3), |it| it.read_der())
        });
        let extensions = elements(&list.ok()?)?;
        // The extensions are the end of the signed part, and each ends with its value.
        let mut end = self.signed.len();
        for extension in extensions.iter().rev() {
            let parts = elements(extension)?;
            if parts.first()? == BASIC_CONSTRAINTS {
                let constraints = content(&content(parts.last()?)?)?;
                let flag = || end - constraints.len() + TRUE.len() - 1;
                return constraints.starts_with(TRUE).then(flag);
            }
            end -= extension.len();
        }
        None
    }
}
