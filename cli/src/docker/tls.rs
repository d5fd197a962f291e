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
pub(super) struct Tls(pub(super) Arc<ClientConfig>);

impl Tls {
    /// Reads `ca.pem`, and `cert.pem` and `key.pem` if they exist. With `accepts_any`, any
    /// certificate of the engine is accepted, which the user has asked for.
    pub(super) fn read(folder: &Path, accepts_any: bool) -> io::Result<Self> {
        #[expect(deprecated, reason = "the newer provider needs CMake to be compiled")]
        let provider = Arc::new(ring::default_provider());
        let builder = ClientConfig::builder_with_provider(Arc::clone(&provider));
        let builder = builder
            .with_safe_default_protocol_versions()
            .map_err(io::Error::other)?;
        let trust = if accepts_any {
            None
        } else {
            Some(Trust::read(&folder.join("ca.pem"))?)
        };
        let builder = builder
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(EngineVerifier(
                Arc::clone(&provider),
                trust,
            )));
        let (certificate, key) = (folder.join("cert.pem"), folder.join("key.pem"));
        let config = if certificate.exists() || key.exists() {
            let own = SingleCertAndKey::from(identity(&certificate, &key, &provider)?);
            builder.with_client_cert_resolver(Arc::new(own))
        } else {
            builder.with_no_client_auth()
        };
        Ok(Self(Arc::new(config)))
    }
}

/// The certificate of the client with its key. Its version is for the engine to judge.
fn identity(certificate: &Path, key: &Path, provider: &CryptoProvider) -> io::Result<CertifiedKey> {
    let chain = certificates(certificate)?;
    let fields = chain.first().and_then(|it| CertificateFields::of(it));
    let fields = fields.ok_or_else(|| bad(certificate, &"its certificate cannot be read"))?;
    if let Some(kind) = fields.unusable_key() {
        let why = format!("it has {kind}, which swarmlab cannot use: {USABLE_KEYS}");
        return Err(bad(certificate, &why));
    }
    let text = files::read_bytes(key)?;
    if String::from_utf8_lossy(&text).contains("ENCRYPTED") {
        return Err(bad(
            key,
            &"the key has a passphrase; `openssl pkey` removes it",
        ));
    }
    let secret =
        PrivateKeyDer::from_pem_slice(&text).map_err(|_| bad(key, &"it has no private key"))?;
    let secret = provider
        .key_provider
        .load_private_key(secret)
        .map_err(|_| {
            bad(
                key,
                &format!("swarmlab cannot use this key: {USABLE_KEYS} to 4096 bits"),
            )
        })?;
    if secret.public_key().is_some_and(|it| it != fields.key) {
        return Err(bad(
            key,
            &format!("this is not the key of {}", certificate.display()),
        ));
    }
    Ok(CertifiedKey::new(chain, secret))
}

pub(super) fn certificates(path: &Path) -> io::Result<Vec<CertificateDer<'static>>> {
    let read = files::read_bytes(path)?;
    let all: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&read).collect();
    match all {
        Ok(all) if all.is_empty() => Err(bad(path, &"it has no certificate")),
        Ok(all) => Ok(all),
        Err(error) => Err(bad(path, &error)),
    }
}

pub(super) fn bad(path: &Path, why: &dyn std::fmt::Display) -> io::Error {
    files::explained(
        path,
        &io::Error::new(io::ErrorKind::InvalidData, why.to_string()),
    )
}

/// An error of the handshake in the user's terms.
pub(super) fn explained(error: io::Error) -> io::Error {
    let why = match error.get_ref().and_then(|it| it.downcast_ref()) {
        Some(Error::General(why)) => why.clone(),
        // An engine with such a key ends the handshake before it has shown its certificate.
        Some(Error::AlertReceived(AlertDescription::HandshakeFailure)) => format!(
            "it has refused the TLS handshake. Either it wants another client certificate, or its own has a key \
             that swarmlab cannot use, such as P-521: {USABLE_KEYS}"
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
struct EngineVerifier(Arc<CryptoProvider>, Option<Trust>);

impl ServerCertVerifier for EngineVerifier {
    fn verify_server_cert(
        &self,
        own: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if let Some(trust) = &self.1 {
            trust.verify(
                own,
                chain,
                (name, now),
                self.0.signature_verification_algorithms.all,
            )?;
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
        let schemes = self.0.signature_verification_algorithms.mapping.iter();
        let mut algorithms = schemes
            .filter(|it| it.0 == signature.scheme)
            .flat_map(|it| it.1);
        if algorithms.any(|it| {
            key.verify_signature(*it, message, signature.signature())
                .is_ok()
        }) {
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
        let algorithms = &self.0.signature_verification_algorithms;
        verify_tls13_signature_with_raw_key(message, &key_of(certificate)?, signature, algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.signature_verification_algorithms.supported_schemes()
    }
}
