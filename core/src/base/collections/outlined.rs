//! An iterator whose code its users share.

/// Hides a chain of adapters behind one `next`. Otherwise each `any`, `count` or `collect` on the
/// result of a function compiles the whole chain again.
#[derive(Clone)]
pub(crate) struct Outlined<I>(pub(crate) I);

impl<I: Iterator> Iterator for Outlined<I> {
    type Item = I::Item;

    #[inline(never)]
    fn next(&mut self) -> Option<Self::Item> {
        self.0.next()
    }
}
