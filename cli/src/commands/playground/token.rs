//! The token in the address of a playground that holds the user's files. Every user of the machine
//! can connect to its port, but only the one who started it has seen that address.

use std::io;

use axum::http::Uri;
use subtle::ConstantTimeEq as _;

/// The parameter of the address that has the token. The page takes it out of the links it makes.
const PARAMETER: &str = "token=";

#[derive(Clone)]
pub(super) struct AccessToken(String);

impl AccessToken {
    pub(super) fn generate() -> io::Result<Self> {
        let mut bytes = [0; 16];
        getrandom::fill(&mut bytes).map_err(|why| io::Error::other(why.to_string()))?;
        Ok(Self(format!("{:032x}", u128::from_be_bytes(bytes))))
    }

    /// Returns the query of the address that is admitted.
    pub(super) fn query(&self) -> String {
        format!("?{PARAMETER}{}", self.0)
    }

    pub(super) fn is_in(&self, address: &Uri) -> bool {
        let parameters = address.query().unwrap_or_default().split('&');
        parameters
            .filter_map(|parameter| parameter.strip_prefix(PARAMETER))
            .any(|token| token.as_bytes().ct_eq(self.0.as_bytes()).into())
    }
}
