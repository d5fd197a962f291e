//! Decides whether the certificate of an engine is trusted, as the docker client does.
//!
//! Upstream: Go's `crypto/x509/verify.go`. webpki checks the chain, the dates, the purpose and the
//! name. Go differs from it in three ways: the engine's certificate may say `CA:TRUE`, it may
//! itself be one of the roots, and a root counts only within its dates, and signs others only if it
//! is an authority.

use std::io;
use std::path::Path;
use std::time::SystemTime;

use tokio_rustls::rustls::client::verify_server_name;
use tokio_rustls::rustls::pki_types::{
    AlgorithmIdentifier, CertificateDer, InvalidSignature, ServerName,
    SignatureVerificationAlgorithm, UnixTime,
};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::{Error, RootCertStore};
use webpki::{EndEntityCert, KeyUsage};

use super::certificate::{CertificateFields, USABLE_KEYS};
use super::tls::{certificates, invalid_file};

/// The certificates that vouch for an engine.
#[derive(Debug)]
pub(super) struct Trust {
    roots: Vec<CertificateDer<'static>>,
    anchors: RootCertStore,
    /// Whether the roots are from the user's file, and not those of the system.
    is_from_file: bool,
}

impl Trust {
    /// Reads the roots in a file, or those of the system if there is no such file.
    pub(super) fn read(path: &Path) -> io::Result<Self> {
        let is_from_file = path.exists();
        let mut roots = Vec::new();
        if !is_from_file {
            roots = rustls_native_certs::load_native_certs().certs;
        }
        // If the system has no roots, this reports that the file is missing.
        if roots.is_empty() {
            roots = certificates(path)?;
        }

        let now = now_as_certificate_time();
        roots.retain(|root| {
            CertificateFields::of(root).is_some_and(|fields| fields.is_valid_at(&now))
        });
        if roots.is_empty() {
            let why = "its certificates have expired, are not valid yet, or are broken";
            return Err(invalid_file(path, why));
        }

        let mut anchors = RootCertStore::empty();
        anchors.add_parsable_certificates(roots.iter().filter(|root| may_sign(root)).cloned());
        Ok(Self {
            roots,
            anchors,
            is_from_file,
        })
    }

    /// Checks the certificate of an engine. `chain` has the others that it has sent.
    pub(super) fn verify(
        &self,
        certificate: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        now: UnixTime,
        algorithms: &[&dyn SignatureVerificationAlgorithm],
    ) -> Result<(), Error> {
        let fields = CertificateFields::of(certificate).ok_or_else(|| refusal("cannot be read"))?;
        if fields.is_first_version {
            return Err(refusal(
                "is of version 1, so it has no subjectAltName with the name of the engine; docker \
                 refuses it too",
            ));
        }

        self.verify_chain(certificate, &fields, chain, now, algorithms)
            .map_err(|error| refusal(&self.describe_flaw(&error, chain)))?;
        verify_server_name(&ParsedCertificate::try_from(certificate)?, name)
    }

    /// Checks the dates and the purpose of a certificate, and that it is a root or leads to one.
    /// Revocation is not checked.
    fn verify_chain(
        &self,
        certificate: &CertificateDer<'_>,
        fields: &CertificateFields,
        chain: &[CertificateDer<'_>],
        now: UnixTime,
        algorithms: &[&dyn SignatureVerificationAlgorithm],
    ) -> Result<(), webpki::Error> {
        // webpki gets a copy without `CA:TRUE`, whose signature is checked against the original.
        let patched = PatchedCertificate::new(certificate, fields);
        let verifiers: Vec<_> = algorithms
            .iter()
            .map(|&algorithm| OriginalSignatureVerifier {
                algorithm,
                patched: &patched,
            })
            .collect();
        let algorithms: Vec<&dyn SignatureVerificationAlgorithm> =
            verifiers.iter().map(|verifier| verifier as _).collect();

        // A certificate that is itself a root needs no issuer.
        let is_root = self.roots.contains(certificate);
        let (anchors, issuers) = if is_root {
            (&[][..], &[][..])
        } else {
            (&self.anchors.roots[..], chain)
        };

        let end_entity = EndEntityCert::try_from(&patched.whole)?;
        let usage = KeyUsage::server_auth();
        match end_entity.verify_for_usage(&algorithms, anchors, issuers, now, usage, None, None) {
            Ok(_path) => Ok(()),
            // webpki looks for an issuer only after it has checked the certificate itself.
            Err(webpki::Error::UnknownIssuer) if is_root => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Describes the first key that swarmlab cannot use among the issuers that the engine has sent
    /// and the roots in the user's file.
    fn unusable_issuer_key(&self, chain: &[CertificateDer<'_>]) -> Option<String> {
        let user_roots = if self.is_from_file {
            &self.roots[..]
        } else {
            &[]
        };
        chain
            .iter()
            .chain(user_roots)
            .find_map(|issuer| CertificateFields::of(issuer)?.unusable_key())
    }

    /// What is wrong with the certificate of the engine, worded for [`refusal`].
    fn describe_flaw(&self, error: &webpki::Error, chain: &[CertificateDer<'_>]) -> String {
        use webpki::Error as Flaw;

        match (error, self.unusable_issuer_key(chain)) {
            (Flaw::CertExpired { .. }, _) => "has expired, or that of its issuer has".to_owned(),
            (Flaw::CertNotValidYet { .. }, _) => {
                "is not valid yet, or that of its issuer is not".to_owned()
            }
            (Flaw::RequiredEkuNotFoundContext(_), _) => {
                "is not for servers: it lacks serverAuth".to_owned()
            }
            (
                Flaw::InvalidSignatureForPublicKey
                | Flaw::UnsupportedSignatureAlgorithmContext(_)
                | Flaw::UnsupportedSignatureAlgorithmForPublicKeyContext(_),
                Some(key),
            ) => {
                format!("is from an authority with {key}, which swarmlab cannot use: {USABLE_KEYS}")
            }
            (
                Flaw::UnsupportedSignatureAlgorithmContext(_)
                | Flaw::UnsupportedSignatureAlgorithmForPublicKeyContext(_),
                None,
            ) => "has a signature that swarmlab cannot check, such as SHA-1, or ECDSA with SHA-512"
                .to_owned(),
            (Flaw::UnknownIssuer | Flaw::InvalidSignatureForPublicKey, _) => {
                "is not signed by a valid authority of ca.pem".to_owned()
            }
            _ => format!("is not valid: {error}"),
        }
    }
}

/// Returns the current time as certificates write it: `YYYYMMDDhhmmssZ`.
fn now_as_certificate_time() -> String {
    humantime::format_rfc3339_seconds(SystemTime::now())
        .to_string()
        .replace(['-', 'T', ':'], "")
}

/// Whether a root is an authority. One of version 1 has no extension that could say so.
fn may_sign(root: &CertificateDer<'_>) -> bool {
    CertificateFields::of(root)
        .is_some_and(|fields| fields.is_first_version || fields.authority_flag().is_some())
}

/// An error about the certificate of the engine.
pub(super) fn refusal(why: &str) -> Error {
    Error::General(format!("its certificate {why}"))
}

/// The certificate as webpki gets it: with `CA:FALSE`, which it demands of a server, and otherwise
/// unchanged.
#[derive(Debug)]
struct PatchedCertificate {
    whole: CertificateDer<'static>,
    signed: Vec<u8>,
    /// What the issuer has really signed.
    original: Vec<u8>,
}

impl PatchedCertificate {
    fn new(certificate: &[u8], fields: &CertificateFields) -> Self {
        const FALSE: u8 = 0;

        let mut whole = certificate.to_vec();
        let mut signed = fields.signed.clone();
        let signed_start = whole.windows(signed.len()).position(|it| it == signed);
        if let (Some(start), Some(flag)) = (signed_start, fields.authority_flag()) {
            whole[start + flag] = FALSE;
            signed[flag] = FALSE;
        }

        Self {
            whole: whole.into(),
            signed,
            original: fields.signed.clone(),
        }
    }
}

/// An algorithm that checks the signature of a patched certificate against its original.
#[derive(Debug)]
struct OriginalSignatureVerifier<'a> {
    algorithm: &'a dyn SignatureVerificationAlgorithm,
    patched: &'a PatchedCertificate,
}

impl SignatureVerificationAlgorithm for OriginalSignatureVerifier<'_> {
    fn verify_signature(
        &self,
        key: &[u8],
        message: &[u8],
        signature: &[u8],
    ) -> Result<(), InvalidSignature> {
        let Self { algorithm, patched } = self;
        let message = if message == patched.signed {
            &patched.original
        } else {
            message
        };
        algorithm.verify_signature(key, message, signature)
    }

    fn public_key_alg_id(&self) -> AlgorithmIdentifier {
        self.algorithm.public_key_alg_id()
    }

    fn signature_alg_id(&self) -> AlgorithmIdentifier {
        self.algorithm.signature_alg_id()
    }
}
