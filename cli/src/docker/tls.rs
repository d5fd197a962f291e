//! TLS with the certificates of the docker client.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use tokio_rustls::rustls::client::danger::{
    HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier,
};
use tokio_rustls::rustls::client::{WebPkiServerVerifier, verify_server_name};
use tokio_rustls::rustls::crypto::{
    CryptoProvider, ring, verify_tls12_signature, verify_tls13_signature,
};
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
};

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
            Some(Trust::read(&folder.join("ca.pem"), &provider)?)
        };
        let builder = builder
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(EngineVerifier(provider, trust)));
        let (certificate, key) = (folder.join("cert.pem"), folder.join("key.pem"));
        let config = if certificate.exists() || key.exists() {
            let chain = certificates(&certificate)?;
            let key_read = PrivateKeyDer::from_pem_file(&key).map_err(|error| bad(&key, &error))?;
            let config = builder.with_client_auth_cert(chain, key_read);
            config.map_err(|error| bad(&key, &error))?
        } else {
            builder.with_no_client_auth()
        };
        Ok(Self(Arc::new(config)))
    }
}

fn certificates(path: &PathBuf) -> io::Result<Vec<CertificateDer<'static>>> {
    let read = std::fs::read(path).map_err(|error| files::explained(path, &error))?;
    let all: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&read).collect();
    match all {
        Ok(all) if all.is_empty() => Err(bad(path, &"it has no certificate")),
        Ok(all) => Ok(all),
        Err(error) => Err(bad(path, &error)),
    }
}

fn bad(path: &Path, why: &dyn std::fmt::Display) -> io::Error {
    files::explained(
        path,
        &io::Error::new(io::ErrorKind::InvalidData, why.to_string()),
    )
}

/// The certificates that vouch for an engine.
#[derive(Debug)]
struct Trust {
    roots: Vec<CertificateDer<'static>>,
    chains: Arc<WebPkiServerVerifier>,
}

impl Trust {
    /// Those of a file, or of the system if there is no such file.
    fn read(path: &PathBuf, provider: &Arc<CryptoProvider>) -> io::Result<Self> {
        let of_system = (!path.exists()).then(|| rustls_native_certs::load_native_certs().certs);
        let roots = of_system
            .filter(|it| !it.is_empty())
            .map_or_else(|| certificates(path), Ok)?;
        let mut store = RootCertStore::empty();
        store.add_parsable_certificates(roots.iter().cloned());
        let chains =
            WebPkiServerVerifier::builder_with_provider(Arc::new(store), Arc::clone(provider))
                .build();
        Ok(Self {
            roots,
            chains: chains.map_err(|error| bad(path, &error))?,
        })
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
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let Some(Trust { roots, chains }) = &self.1 else {
            return Ok(ServerCertVerified::assertion());
        };
        match chains.verify_server_cert(own, chain, name, ocsp, now) {
            // Go accepts a root as the certificate of a server. webpki refuses that, after it has checked the dates.
            Err(Error::InvalidCertificate(CertificateError::Other(_))) if roots.contains(own) => {
                verify_server_name(&ParsedCertificate::try_from(own)?, name)
                    .map(|()| ServerCertVerified::assertion())
            }
            result => result,
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = &self.0.signature_verification_algorithms;
        verify_tls12_signature(message, certificate, signature, algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = &self.0.signature_verification_algorithms;
        verify_tls13_signature(message, certificate, signature, algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.signature_verification_algorithms.supported_schemes()
    }
}
