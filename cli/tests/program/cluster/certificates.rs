//! The certificates that `--from-docker` takes and refuses. The docker client 28.2.2 does the same with each, except
//! that it can use P-521.

use std::sync::Arc;

use base64::Engine as _;
use expect_test::expect;
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, ExtendedKeyUsagePurpose, IsCa, KeyPair,
    date_time_ymd,
};
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::{PrivatePkcs8KeyDer, alg_id};
use tokio_rustls::rustls::sign::{CertifiedKey, SingleCertAndKey};

use crate::cluster::docker::{import, recorded, serve};
use crate::cluster::plan::directory;

type Authority = CertifiedIssuer<'static, KeyPair>;
type Edit = fn(&mut CertificateParams);

/// A certificate that says `CA:TRUE`, as `openssl req -x509` makes it.
fn parameters(name: &str, edit: Edit) -> CertificateParams {
    let mut params = CertificateParams::new(vec![name.to_owned()]).expect("parameters");
    params
        .distinguished_name
        .push(rcgen::DnType::CommonName, name);
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    edit(&mut params);
    params
}

fn authority(edit: Edit) -> Authority {
    let key = KeyPair::generate().expect("a key");
    CertifiedIssuer::self_signed(parameters("root", edit), key).expect("a certificate")
}

fn expire(params: &mut CertificateParams) {
    params.not_after = date_time_ymd(2020, 1, 1);
}

/// A certificate with other fields. Its signature no longer fits.
#[expect(
    clippy::redundant_closure_for_method_calls,
    reason = "the path of a reader's method is not general over its lifetimes"
)]
fn with_fields(certificate: &[u8], edit: fn(&mut Vec<Vec<u8>>)) -> Vec<u8> {
    let read = |der: &[u8]| {
        yasna::parse_der(der, |it| it.collect_sequence_of(|it| it.read_der())).expect("a sequence")
    };
    let mut parts = read(certificate);
    let mut fields = read(&parts[0]);
    edit(&mut fields);
    parts[0] = sequence(&fields);
    sequence(&parts)
}

fn sequence(parts: &[Vec<u8>]) -> Vec<u8> {
    yasna::construct_der(|it| {
        it.write_sequence(|it| {
            for part in parts {
                it.next().write_der(part);
            }
        });
    })
}

fn pem(certificate: &[u8]) -> String {
    let text = base64::engine::general_purpose::STANDARD.encode(certificate);
    format!("-----BEGIN CERTIFICATE-----\n{text}\n-----END CERTIFICATE-----\n")
}

/// Asks an engine that has a certificate, with these files of the client. Returns the error, or `ok`.
#[expect(deprecated, reason = "the newer provider needs CMake to be compiled")]
fn ask(
    name: &str,
    (certificate, key): (&[u8], &KeyPair),
    files: &[(&str, &str)],
    variable: &str,
) -> String {
    let config = ServerConfig::builder().with_no_client_auth();
    let keys = config.crypto_provider().key_provider;
    let key = keys.load_private_key(PrivatePkcs8KeyDer::from(key.serialize_der()).into());
    let own = CertifiedKey::new(vec![certificate.to_vec().into()], key.expect("a key"));
    let config = config.with_cert_resolver(Arc::new(SingleCertAndKey::from(own)));
    let address = serve(recorded(), Some(config));
    let home = directory(&format!("certificate-{}", name.replace(' ', "-")), files);
    let (_, stderr, code) = import(
        &home,
        &["-H", &address],
        &[(variable, "1"), ("DOCKER_CERT_PATH", ".")],
    );
    std::fs::remove_dir_all(&home).expect("the directory");
    let error = stderr
        .lines()
        .next()
        .filter(|_| code != Some(0))
        .unwrap_or("ok");
    let start = format!("swarmlab: cannot reach docker at tcp://{address}: ");
    format!("{name}: {}\n", error.trim_start_matches(&start))
}

#[test]
fn an_engine_may_say_that_it_is_an_authority_and_is_still_verified() {
    let (root, key) = (authority(|_| {}), KeyPair::generate().expect("a key"));
    let signed = |name, by: &Authority, edit| {
        let certificate = parameters(name, edit).signed_by(&key, by);
        certificate.expect("a certificate").der().to_vec()
    };
    let own = |edit| signed("127.0.0.1", &root, edit);
    let for_clients: Edit = |it| it.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
    let (good, misused, expired) = (own(|_| {}), own(for_clients), own(expire));
    let (old, plain) = (
        authority(expire),
        authority(|it| it.is_ca = IsCa::ExplicitNoCa),
    );
    let renumbered = with_fields(&good, |it| it[1] = vec![2, 1, 7]);
    let all = [
        ("signed", good.clone(), root.pem()),
        ("pinned", good.clone(), pem(&good)),
        ("other authority", good, authority(|_| {}).pem()),
        ("altered", renumbered, root.pem()),
        ("other name", signed("elsewhere", &root, |_| {}), root.pem()),
        ("expired", expired.clone(), root.pem()),
        ("pinned and expired", expired.clone(), pem(&expired)),
        ("for clients", misused.clone(), root.pem()),
        ("pinned and for clients", misused.clone(), pem(&misused)),
        (
            "expired authority",
            signed("127.0.0.1", &old, |_| {}),
            old.pem(),
        ),
        (
            "no authority",
            signed("127.0.0.1", &plain, |_| {}),
            plain.pem(),
        ),
    ];
    let said = all.map(|(name, own, root)| {
        ask(
            name,
            (&own, &key),
            &[("ca.pem", &root)],
            "DOCKER_TLS_VERIFY",
        )
    });
    expect![[r#"
        signed: ok
        pinned: ok
        other authority: its certificate is not signed by a valid authority of ca.pem
        altered: its certificate is not signed by a valid authority of ca.pem
        other name: invalid peer certificate: certificate not valid for name "127.0.0.1"; certificate is only valid for DnsName("elsewhere")
        expired: its certificate has expired, or that of its issuer has
        pinned and expired: swarmlab: ./ca.pem: its certificates have expired, are not valid yet, or are broken
        for clients: its certificate is not for servers: it lacks serverAuth
        pinned and for clients: its certificate is not for servers: it lacks serverAuth
        expired authority: swarmlab: ./ca.pem: its certificates have expired, are not valid yet, or are broken
        no authority: its certificate is not signed by a valid authority of ca.pem
    "#]].assert_eq(&said.concat());
}

#[test]
fn version_1_is_taken_where_docker_takes_it_and_an_unusable_key_is_named() {
    let (root, key) = (authority(|_| {}), KeyPair::generate().expect("a key"));
    let good = parameters("127.0.0.1", |_| {}).signed_by(&key, &root);
    let good = good.expect("a certificate").der().to_vec();
    let first = with_fields(&good, |it| *it = it[1..7].to_vec());
    let large = with_fields(&good, |it| {
        it[6] = sequence(&[sequence(&[alg_id::ECDSA_P521.to_vec()]), vec![3, 2, 0, 4]]);
    });
    let (verify, any) = ("DOCKER_TLS_VERIFY", "DOCKER_TLS");
    let all = [
        ("client of version 1", &good, &first, verify),
        ("engine of version 1", &first, &good, verify),
        ("the same unverified", &first, &good, any),
        ("client with P-521", &good, &large, verify),
        ("engine with P-521", &large, &good, any),
        (
            "client with another key",
            &good,
            &root.der().to_vec(),
            verify,
        ),
        ("engine with another key", &root.der().to_vec(), &good, any),
    ];
    let said = all.map(|(name, engine, client, variable)| {
        let (root, client, secret) = (root.pem(), pem(client), key.serialize_pem());
        let files = [
            ("ca.pem", &*root),
            ("cert.pem", &client),
            ("key.pem", &secret),
        ];
        ask(name, (engine, &key), &files, variable)
    });
    expect![[r#"
        client of version 1: ok
        engine of version 1: its certificate is of version 1, so it has no subjectAltName with the name of the engine; docker refuses it too
        the same unverified: ok
        client with P-521: swarmlab: ./cert.pem: it has a P-521 key, which swarmlab cannot use: it takes P-256, P-384, Ed25519, and RSA from 2048 bits
        engine with P-521: its certificate has a P-521 key, which swarmlab cannot use: it takes P-256, P-384, Ed25519, and RSA from 2048 bits
        client with another key: swarmlab: ./key.pem: this is not the key of ./cert.pem
        engine with another key: invalid peer certificate: BadSignature
    "#]].assert_eq(&said.concat());
}

#[test]
fn a_port_alone_is_on_this_machine() {
    let address = serve(recorded(), None);
    let home = directory("docker-port", &[]);
    let (_, stderr, code) = import(&home, &["-H", address.trim_start_matches("127.0.0.1")], &[]);
    assert_eq!(code, Some(0), "{stderr}");
    std::fs::remove_dir_all(&home).expect("the directory");
}
