//! Exact fractions like `math/big.Rat`, within 128 bits.

/// A fraction with a positive denominator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Rational {
    pub(super) numerator: i128,
    pub(super) denominator: i128,
}

/// An integer that was rounded towards zero.
pub(super) struct TruncatedProduct {
    pub(super) value: i64,
    pub(super) is_exact: bool,
}

impl Rational {
    /// Parses `3`, `-1.5`, `.25`, `1e3` or `1/3`. `None` also for numbers that exceed 128 bits.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let (sign, unsigned) = split_sign(text);
        let mut number = match unsigned.split_once('/') {
            Some((numerator, denominator)) => Self {
                numerator: integer(numerator)?,
                denominator: integer(denominator).filter(|&denominator| denominator > 0)?,
            },
            None => Self::parse_decimal(unsigned)?,
        };
        number.numerator *= i128::from(sign);
        Some(number)
    }

    /// Parses a decimal without a sign, and with an optional exponent.
    fn parse_decimal(text: &str) -> Option<Self> {
        let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        if mantissa.bytes().all(|b| b == b'.') {
            return None;
        }

        // Move the point behind the last digit: 1.25e1 is 125e-1.
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let fraction = fraction.trim_end_matches('0');
        let digits = integer(&format!("0{whole}{fraction}"))?;
        let decimals = i32::try_from(fraction.len()).ok()?;
        let exponent = parse_exponent(exponent)?.checked_sub(decimals)?;

        let scale = 10_i128.checked_pow(exponent.unsigned_abs())?;
        Some(if exponent < 0 {
            Self {
                numerator: digits,
                denominator: scale,
            }
        } else {
            Self {
                numerator: digits.checked_mul(scale)?,
                denominator: 1,
            }
        })
    }

    /// The fraction times `factor`, or `None` if that is too large.
    pub(super) fn times(self, factor: i64) -> Option<TruncatedProduct> {
        let product = self.numerator.checked_mul(i128::from(factor))?;
        Some(TruncatedProduct {
            value: i64::try_from(product / self.denominator).ok()?,
            is_exact: product % self.denominator == 0,
        })
    }
}

/// Splits a number into 1 or -1, and the text after its sign.
fn split_sign(text: &str) -> (i32, &str) {
    match text.strip_prefix('-') {
        Some(unsigned) => (-1, unsigned),
        None => (1, text.strip_prefix('+').unwrap_or(text)),
    }
}

fn parse_exponent(text: &str) -> Option<i32> {
    let (sign, digits) = split_sign(text);
    Some(sign * i32::try_from(integer(digits)?).ok()?)
}

fn integer(digits: &str) -> Option<i128> {
    let plain = !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit());
    if plain { digits.parse().ok() } else { None }
}
