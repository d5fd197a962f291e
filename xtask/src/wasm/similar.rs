//! Puts byte strings in an order in which gzip finds many repetitions.

use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The length of the pieces that are compared.
const PIECE_BYTES: usize = 6;
/// How far back a piece counts as recent. Gzip looks twice as far, but near matches cost less.
const WINDOW_BYTES: usize = 16_000;
/// Added to the number of pieces of a string, so that tiny strings do not always win.
const PIECES_EXTRA: usize = 20;

/// The indices of `strings`, each followed by the one with the largest share of recent pieces.
pub(super) fn chain(strings: &[&[u8]]) -> Vec<usize> {
    let (pieces, holders) = cut(strings);
    let mut recent = vec![0_usize; holders.len()];
    let mut scores = vec![0_usize; strings.len()];
    // A rare piece says more about two strings than a common one.
    let weight = |piece: usize| (1 << 18) / (holders[piece].len() * 256).isqrt();
    let mut left: Vec<usize> = (0..strings.len()).collect();
    let mut order: Vec<usize> = Vec::with_capacity(strings.len());
    let (mut oldest, mut window_bytes) = (0, 0);
    while let Some(best) = (0..left.len())
        .min_by_key(|&at| Reverse(scores[left[at]] / (pieces[left[at]].len() + PIECES_EXTRA)))
    {
        let next = left.remove(best);
        order.push(next);
        window_bytes += strings[next].len();
        for &piece in &pieces[next] {
            recent[piece] += 1;
            if recent[piece] == 1 {
                let weight = weight(piece);
                for &holder in &holders[piece] {
                    scores[holder] += weight;
                }
            }
        }
        while window_bytes - strings[order[oldest]].len() > WINDOW_BYTES {
            for &piece in &pieces[order[oldest]] {
                recent[piece] -= 1;
                if recent[piece] == 0 {
                    let weight = weight(piece);
                    for &holder in &holders[piece] {
                        scores[holder] -= weight;
                    }
                }
            }
            window_bytes -= strings[order[oldest]].len();
            oldest += 1;
        }
    }
    order
}

/// The numbers of the distinct pieces of each string, and the strings that hold each piece.
fn cut(strings: &[&[u8]]) -> (Vec<Vec<usize>>, Vec<Vec<usize>>) {
    let mut numbers: BTreeMap<&[u8], usize> = BTreeMap::new();
    let mut pieces = vec![Vec::new(); strings.len()];
    let mut holders: Vec<Vec<usize>> = Vec::new();
    for (index, string) in strings.iter().enumerate() {
        for piece in string.windows(PIECE_BYTES) {
            let number = *numbers.entry(piece).or_insert_with(|| {
                holders.push(Vec::new());
                holders.len() - 1
            });
            if holders[number].last() != Some(&index) {
                holders[number].push(index);
                pieces[index].push(number);
            }
        }
    }
    (pieces, holders)
}
