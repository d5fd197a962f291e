//! TLS with the certificates of the docker client.

use std::io;
use std::path::Path;
use std::sync::Arc;

use tokio_rustls::rustls::client::danger::{
    HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier,
};
use tokio_rustls::rustls::crypto::{CryptoProvider, ring, verify_tls13_signature_with_raw_key};
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{
    CertificateDer, PrivateKeyDer, ServerName, SubjectPublicKeyInfoDer, UnixTime,
};
use tokio_rustls::rustls::sign::{CertifiedKey, SingleCertAndKey};
use tokio_rustls::rustls::{
    AlertDescription, CertificateError, ClientConfig, DigitallySignedStruct, Error, SignatureScheme,
};
use webpki::RawPublicKeyEntity;

use super::certificate::{CertificateFields, USABLE_KEYS};
use super::trust::{Trust, refusal};
use crate::files;

/// The settings of an encrypted connection.
#[derive(Clone, Debug)]
pub(super) struct Tls {
    pub(super) config: Arc<ClientConfig>,
}

/// Whether the certificate of the engine is checked.
#[derive(Clone, Copy)]
pub(super) enum TlsVerification {
    Required,
    /// The user has asked to accept any certificate.
    Skipped,
}

impl Tls {
    /// Reads `ca.pem` if the engine is to be verified, and `cert.pem` and `key.pem` if they exist.
    pub(super) fn read(folder: &Path, verification: TlsVerification) -> io::Result<Self> {
        #[expect(deprecated, reason = "the newer provider needs CMake to be compiled")]
        let provider = Arc::new(ring::default_provider());
        let builder = ClientConfig::builder_with_provider(Arc::clone(&provider))
            .with_safe_default_protocol_versions()
            .map_err(io::Error::other)?;

        let trust = match verification {
            TlsVerification::Required => Some(Trust::read(&folder.join("ca.pem"))?),
            TlsVerification::Skipped => None,
        };
        let verifier = EngineVerifier {
            provider: Arc::clone(&provider),
            trust,
        };
        // rustls calls every custom verifier dangerous. This one follows the docker client.
        let builder = builder
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier));

        let certificate_path = folder.join("cert.pem");
        let key_path = folder.join("key.pem");
        // If only one of the two files exists, the other one is reported as missing.
        let config = if certificate_path.exists() || key_path.exists() {
            let identity = read_identity(&certificate_path, &key_path, &provider)?;
            builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity)))
        } else {
            builder.with_no_client_auth()
        };
        Ok(Self {
            config: Arc::new(config),
        })
    }
}

/// Reads the certificate of the client with its key. Its version is for the engine to judge.
fn read_identity(
    certificate_path: &Path,
    key_path: &Path,
    provider: &CryptoProvider,
) -> io::Result<CertifiedKey> {
    let chain = certificates(certificate_path)?;
    let fields = chain
        .first()
        .and_then(|certificate| CertificateFields::of(certificate))
        .ok_or_else(|| invalid_file(certificate_path, "its certificate cannot be read"))?;
    if let Some(kind) = fields.unusable_key() {
        let why = format!("it has {kind}, which swarmlab cannot use: {USABLE_KEYS}");
        return Err(invalid_file(certificate_path, &why));
    }

    let Ok(key) = provider
        .key_provider
        .load_private_key(read_private_key(key_path)?)
    else {
        let why = format!("swarmlab cannot use this key: {USABLE_KEYS} to 4096 bits");
        return Err(invalid_file(key_path, &why));
    };
    if key.public_key().is_some_and(|it| it != fields.key) {
        let why = format!("this is not the key of {}", certificate_path.display());
        return Err(invalid_file(key_path, &why));
    }
    Ok(CertifiedKey::new(chain, key))
}

fn read_private_key(path: &Path) -> io::Result<PrivateKeyDer<'static>> {
    let pem = files::read_bytes(path)?;
    if String::from_utf8_lossy(&pem).contains("ENCRYPTED") {
        let why = "the key has a passphrase; `openssl pkey` removes it";
        return Err(invalid_file(path, why));
    }
    PrivateKeyDer::from_pem_slice(&pem).map_err(|_| invalid_file(path, "it has no private key"))
}

/// Reads the certificates in a PEM file, which must have at least one.
pub(super) fn certificates(path: &Path) -> io::Result<Vec<CertificateDer<'static>>> {
    let pem = files::read_bytes(path)?;
    let certificates = CertificateDer::pem_slice_iter(&pem)
        .collect::<Result<Vec<_>, _>>()
        .map_err(|error| invalid_file(path, &error.to_string()))?;
    if certificates.is_empty() {
        return Err(invalid_file(path, "it has no certificate"));
    }
    Ok(certificates)
}

pub(super) fn invalid_file(path: &Path, why: &str) -> io::Error {
    files::explained(path, &io::Error::new(io::ErrorKind::InvalidData, why))
}

/// An error of the handshake in the user's terms.
pub(super) fn explained(error: io::Error) -> io::Error {
    let why = match error.get_ref().and_then(|it| it.downcast_ref()) {
        Some(Error::General(why)) => why.clone(),
        // An engine with such a key ends the handshake before it has shown its certificate.
        Some(Error::AlertReceived(AlertDescription::HandshakeFailure)) => format!(
            "it has refused the TLS handshake. Either it wants another client certificate, or its \
             own has a key that swarmlab cannot use, such as P-521: {USABLE_KEYS}"
        ),
        _ => return error,
    };
    io::Error::new(error.kind(), why)
}

/// The key with which an engine has signed the handshake. rustls would read only that of version 3.
fn key_of(certificate: &CertificateDer<'_>) -> Result<SubjectPublicKeyInfoDer<'static>, Error> {
    let fields = CertificateFields::of(certificate).ok_or_else(|| refusal("cannot be read"))?;
    match fields.unusable_key() {
        Some(key) => Err(refusal(&format!(
            "has {key}, which swarmlab cannot use: {USABLE_KEYS}"
        ))),
        None => Ok(fields.key),
    }
}

/// Accepts the certificates that the docker client accepts: without `DOCKER_TLS_VERIFY`, all.
#[derive(Debug)]
struct EngineVerifier {
    provider: Arc<CryptoProvider>,
    /// `None` if any certificate is accepted.
    trust: Option<Trust>,
}

impl ServerCertVerifier for EngineVerifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if let Some(trust) = &self.trust {
            let algorithms = self.provider.signature_verification_algorithms.all;
            trust.verify(certificate, chain, name, now, algorithms)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = key_of(certificate)?;
        let key = RawPublicKeyEntity::try_from(&key).map_err(|_| CertificateError::BadEncoding)?;

        // In TLS 1.2, a scheme does not name the curve.
        let algorithms_by_scheme = self.provider.signature_verification_algorithms.mapping;
        let is_valid = algorithms_by_scheme
            .iter()
            .filter(|(scheme, _)| *scheme == signature.scheme)
            .flat_map(|(_, algorithms)| *algorithms)
            .any(|algorithm| {
                key.verify_signature(*algorithm, message, signature.signature())
                    .is_ok()
            });
        if is_valid {
            Ok(HandshakeSignatureValid::assertion())
        } else {
            Err(CertificateError::BadSignature.into())
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls13_signature_with_raw_key(message, &key_of(certificate)?, signature, algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider
            .signature_verification_algorithms
            .supported_schemes()
    }
}
