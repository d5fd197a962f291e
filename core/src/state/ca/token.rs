//! Join tokens: `SWMTKN-1-<digest>-<secret>` (`ca/config.go` GenerateJoinToken, ParseJoinToken).
//!
//! With the digest of the root certificate, a machine verifies the swarm; with the secret, the
//! swarm verifies the machine. Not modelled: FIPS mode.

use super::root::root_digest;
use crate::base::ids::base36;
use crate::base::rng::Stream;
use crate::state::model::{Cluster, NodeRole, Root, SecretNumber};

/// The length of the digest in base 36.
const DIGEST_LENGTH: usize = 50;
/// The length of the secret in base 36.
const SECRET_LENGTH: usize = 25;

/// The current token for joining in a role.
pub(crate) fn join_token(seed: u64, cluster: &Cluster, role: NodeRole) -> String {
    let secret = match role {
        NodeRole::Worker => cluster.join_tokens.worker,
        NodeRole::Manager => cluster.join_tokens.manager,
    };
    token(seed, cluster.root_ca.root, secret)
}

/// The token for a root certificate and a secret.
pub(crate) fn token(seed: u64, root: Root, secret: SecretNumber) -> String {
    let digest = digest_digits(root_digest(seed, root));
    let secret = base36(Stream::new(seed, "join tokens").block_at(secret.0));
    format!("SWMTKN-1-{digest}-{secret}")
}

/// The role that a token grants; none if it is wrong or outdated.
pub(crate) fn role_of_token(seed: u64, cluster: &Cluster, token: &str) -> Option<NodeRole> {
    // Upstream checks the manager token first, which makes no difference.
    [NodeRole::Manager, NodeRole::Worker]
        .into_iter()
        .find(|&role| join_token(seed, cluster, role) == token)
}

/// The digest in a token, or the error if it is not a valid token.
pub(crate) fn digest_of_token(token: &str) -> Result<[u8; 32], &'static str> {
    const INVALID: &str = "invalid join token";
    let parts: Vec<&str> = token.split('-').collect();
    let (digest, secret) = match parts.as_slice() {
        ["SWMTKN", "1", digest, secret] | ["SWMTKN", "2", "0" | "1", digest, secret] => {
            (*digest, *secret)
        }
        _ => return Err(INVALID),
    };
    if digest.len() != DIGEST_LENGTH || secret.len() != SECRET_LENGTH {
        return Err(INVALID);
    }
    parse_digest(digest)
}

/// Parses a 256-bit number in base 36. The number ends at the first character that is no digit.
fn parse_digest(digest: &str) -> Result<[u8; 32], &'static str> {
    let mut number = [0_u8; 32];
    for digit in digest.chars().map_while(|digit| digit.to_digit(36)) {
        // Multiply the number by 36 and add the digit, from the lowest byte up.
        let mut carry = digit;
        for byte in number.iter_mut().rev() {
            let sum = u32::from(*byte) * 36 + carry;
            let [.., low] = sum.to_be_bytes();
            *byte = low;
            carry = sum >> u8::BITS;
        }
        if carry != 0 {
            return Err("invalid checksum digest length");
        }
    }
    Ok(number)
}

/// Formats a 256-bit number in base 36.
fn digest_digits(mut number: [u8; 32]) -> String {
    let mut digits = [0; DIGEST_LENGTH];
    for digit in digits.iter_mut().rev() {
        // Divide the number by 36, from the highest byte down.
        let mut remainder = 0;
        for byte in &mut number {
            let dividend = remainder * 256 + u32::from(*byte);
            *byte = u8::try_from(dividend / 36).unwrap_or(u8::MAX);
            remainder = dividend % 36;
        }
        *digit = remainder;
    }

    digits
        .iter()
        .filter_map(|&digit| char::from_digit(digit, 36))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_name_the_root_and_a_role() {
        let mut cluster = Cluster::default();
        let worker = join_token(7, &cluster, NodeRole::Worker);
        let manager = join_token(7, &cluster, NodeRole::Manager);
        assert_eq!(worker.len(), 85, "{worker}");
        assert_eq!(worker[..60], manager[..60]);
        assert_eq!(
            digest_of_token(&worker),
            Ok(root_digest(7, cluster.root_ca.root))
        );
        assert_eq!(role_of_token(7, &cluster, &worker), Some(NodeRole::Worker));
        assert_eq!(
            role_of_token(7, &cluster, &manager),
            Some(NodeRole::Manager)
        );
        cluster.join_tokens.worker = cluster.make_secret();
        assert_eq!(role_of_token(7, &cluster, &worker), None);
        assert_eq!(
            role_of_token(7, &cluster, &manager),
            Some(NodeRole::Manager)
        );
    }

    #[test]
    fn invalid_tokens_are_refused_like_upstream() {
        let secret = "0".repeat(25);
        for (token, error) in [
            (String::new(), "invalid join token"),
            ("SWMTKN-1-bad".to_owned(), "invalid join token"),
            (
                format!("SWMTKN-1-{}-{secret}", "0".repeat(49)),
                "invalid join token",
            ),
            (
                format!("SWMTKN-1-{}-{secret}", "z".repeat(50)),
                "invalid checksum digest length",
            ),
        ] {
            assert_eq!(digest_of_token(&token), Err(error), "{token}");
        }
        // Characters are not validated: the number ends at the first invalid one.
        let odd = format!("SWMTKN-2-0-{}-{secret}", "1!".repeat(25));
        let mut one = [0; 32];
        one[31] = 1;
        assert_eq!(digest_of_token(&odd), Ok(one));
    }
}
