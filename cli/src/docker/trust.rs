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
use super::tls::{bad, certificates};

/// The certificates that vouch for an engine.
#[derive(Debug)]
pub(super) struct Trust {
    roots: Vec<CertificateDer<'static>>,
    anchors: RootCertStore,
    /// Whether the roots are the user's own, and not those of the system.
    is_own: bool,
}

impl Trust {
    /// Those of a file, or of the system if there is no such file.
    pub(super) fn read(path: &Path) -> io::Result<Self> {
        let of_system = (!path.exists()).then(|| rustls_native_certs::load_native_certs().certs);
        let mut roots = of_system
            .filter(|it| !it.is_empty())
            .map_or_else(|| certificates(path), Ok)?;
        let now = humantime::format_rfc3339_seconds(SystemTime::now()).to_string();
        let now = now.replace(['-', 'T', ':'], "");
        roots.retain(|it| CertificateFields::of(it).is_some_and(|it| it.is_valid_at(&now)));
        if roots.is_empty() {
            return Err(bad(
                path,
                &"its certificates have expired, are not valid yet, or are broken",
            ));
        }
        let mut anchors = RootCertStore::empty();
        let may_sign = |it: CertificateFields| it.is_first_version || it.authority_flag().is_some();
        let authorities = roots
            .iter()
            .filter(|it| CertificateFields::of(it).is_some_and(may_sign));
        anchors.add_parsable_certificates(authorities.cloned());
        Ok(Self {
            roots,
            anchors,
            is_own: path.exists(),
        })
    }

    /// Checks the certificate of an engine. `chain` has the others that it has sent.
    pub(super) fn verify(
        &self,
        own: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        (name, now): (&ServerName<'_>, UnixTime),
        algorithms: &[&dyn SignatureVerificationAlgorithm],
    ) -> Result<(), Error> {
        let fields = CertificateFields::of(own).ok_or_else(|| refusal("cannot be read"))?;
        if fields.is_first_version {
            return Err(refusal(
                "is of version 1, so it has no subjectAltName with the name of the engine; docker refuses it too",
            ));
        }
        let shown = ShownCertificate::of(own, &fields);
        let restoring: Vec<_> = algorithms
            .iter()
            .map(|it| OriginalSignatureVerifier(*it, &shown))
            .collect();
        let algorithms: Vec<&dyn SignatureVerificationAlgorithm> =
            restoring.iter().map(|it| it as _).collect();
        let is_root = self.roots.contains(own);
        let (anchors, issuers) = if is_root {
            (&[][..], &[][..])
        } else {
            (&self.anchors.roots[..], chain)
        };
        let verified = EndEntityCert::try_from(&shown.whole).and_then(|it| {
            let usage = KeyUsage::server_auth();
            let path = it.verify_for_usage(&algorithms, anchors, issuers, now, usage, None, None);
            path.map(drop)
        });
        match verified {
            Ok(()) => {}
            // webpki looks for an issuer only after it has checked the certificate itself.
            Err(webpki::Error::UnknownIssuer) if is_root => {}
            Err(error) => return Err(refusal(&self.cause(&error, chain))),
        }
        verify_server_name(&ParsedCertificate::try_from(own)?, name)
    }

    /// What is wrong with the certificate of the engine.
    fn cause(&self, error: &webpki::Error, chain: &[CertificateDer<'_>]) -> String {
        use webpki::Error as Flaw;
        let roots = self.roots.iter().filter(|_| self.is_own);
        let mut issuers = chain.iter().chain(roots);
        let key = issuers.find_map(|it| CertificateFields::of(it)?.unusable_key());
        match (error, key) {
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

/// An error about the certificate of the engine.
pub(super) fn refusal(why: &str) -> Error {
    Error::General(format!("its certificate {why}"))
}

/// The certificate as webpki gets it: with `CA:FALSE`, which it demands of a server, and otherwise
/// unchanged.
#[derive(Debug)]
struct ShownCertificate {
    whole: CertificateDer<'static>,
    signed: Vec<u8>,
    /// What the issuer has really signed.
    original: Vec<u8>,
}

impl ShownCertificate {
    fn of(certificate: &[u8], fields: &CertificateFields) -> Self {
        let (mut whole, mut signed) = (certificate.to_vec(), fields.signed.clone());
        let start = whole.windows(signed.len()).position(|it| it == signed);
        if let Some((start, flag)) = start.zip(fields.authority_flag()) {
            (whole[start + flag], signed[flag]) = (0, 0);
        }
        Self {
            whole: whole.into(),
            signed,
            original: fields.signed.clone(),
        }
    }
}

/// An algorithm that checks the signature of a shown certificate against its original.
#[derive(Debug)]
struct OriginalSignatureVerifier<'a>(&'a dyn SignatureVerificationAlgorithm, &'a ShownCertificate);

impl SignatureVerificationAlgorithm for OriginalSignatureVerifier<'_> {
    fn verify_signature(
        &self,
        key: &[u8],
        message: &[u8],
        signature: &[u8],
    ) -> Result<(), InvalidSignature> {
        let Self(algorithm, shown) = self;
        let message = if message == shown.signed {
            &shown.original
        } else {
            message
        };
        algorithm.verify_signature(key, message, signature)
    }

    fn public_key_alg_id(&self) -> AlgorithmIdentifier {
        self.0.public_key_alg_id()
    }

    fn signature_alg_id(&self) -> AlgorithmIdentifier {
        self.0.signature_alg_id()
    }
}
