//! Natural order: digits inside strings are compared as numbers (`fvbommel/sortorder`).

use std::cmp::Ordering;

/// Compares two texts; `web.2` comes before `web.10`.
pub(crate) fn natural(a: &str, b: &str) -> Ordering {
    let mut a = a.as_bytes();
    let mut b = b.as_bytes();
    while let (Some(first_a), Some(first_b)) = (a.first(), b.first()) {
        let order = if first_a.is_ascii_digit() && first_b.is_ascii_digit() {
            take_number(&mut a).cmp(&take_number(&mut b))
        } else {
            a = &a[1..];
            b = &b[1..];
            first_a.cmp(first_b)
        };
        if order != Ordering::Equal {
            return order;
        }
    }

    // The text that has ended comes first.
    a.len().cmp(&b.len())
}

/// A number of any size. The fields are in the order in which they are compared.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct NumberSortKey<'t> {
    /// The length of `digits`: the longer number is the larger one.
    length: usize,
    /// The digits after the leading zeros.
    digits: &'t [u8],
    leading_zeros: usize,
}

/// Removes the leading digits from a text, and returns the number that they spell.
fn take_number<'t>(text: &mut &'t [u8]) -> NumberSortKey<'t> {
    let end = text
        .iter()
        .position(|b| !b.is_ascii_digit())
        .unwrap_or(text.len());
    let (digits, rest) = text.split_at(end);
    *text = rest;

    let leading_zeros = digits.iter().take_while(|&&b| b == b'0').count();
    NumberSortKey {
        length: digits.len() - leading_zeros,
        digits: &digits[leading_zeros..],
        leading_zeros,
    }
}
