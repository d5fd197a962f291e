//! The certificate authority: join tokens, unlock keys and root certificates.
//!
//! Upstream: `ca/config.go` (join tokens), `ca/certificates.go` (root certificates),
//! `manager/encryption/encryption.go` (unlock keys). The store only holds numbers for secrets and
//! certificates; their texts are computed from the seed on demand, like those of IDs.
//!
//! Renewals of certificates have no visible effect, so they are computed (`expiry`), not simulated.

mod expiry;
mod root;
mod secret;
mod token;

pub(crate) use expiry::Signer;
pub(crate) use root::{digest_hex, issuer, root_certificate, root_digest};
pub(crate) use secret::unlock_key;
pub(crate) use token::{digest_of_token, join_token, role_of_token};
