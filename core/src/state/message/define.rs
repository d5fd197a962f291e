//! The macro that declares messages.

/// The declaration of a message, as translators need it.
#[derive(Clone, Copy, Debug)]
pub struct CatalogueEntry {
    /// The stable code.
    pub code: &'static str,
    /// The purpose of the message.
    pub about: &'static str,
    /// The English text, with arguments in braces.
    pub english: &'static str,
    /// The arguments with their types in TypeScript.
    pub parameters: &'static [(&'static str, &'static str)],
    pub(super) wording: &'static super::Wording,
    pub(super) shapes: &'static [super::Shape],
}

/// Declares a function for each message, and `CATALOG` with all of them. The code of a message
/// consists of the names of its file and its function. `#[quoted]` marks an argument that may hold
/// the value of a variable.
macro_rules! messages {
    (in $part:literal; $(
        $(#[doc = $about:literal])+
        $code:ident($($(#[$quoted:ident])? $name:ident: $kind:ty),*) = $english:literal;
    )*) => {
        $(
            $(#[doc = $about])+
            pub(crate) fn $code($($name: $kind),*) -> $crate::state::message::Message {
                static WORDING: $crate::state::message::Wording = $crate::state::message::Wording {
                    code: concat!($part, ".", stringify!($code)),
                    english: $english,
                    names: &[$(stringify!($name)),*],
                    are_quoted: &[$(!stringify!($($quoted)?).is_empty()),*],
                };
                $crate::state::message::Message {
                    wording: &WORDING,
                    args: vec![$($crate::state::message::Parameter::keep($name)),*],
                }
            }
        )*

        /// The messages of this file.
        pub(super) const CATALOG: &[$crate::state::message::CatalogueEntry] = &[$(
            $crate::state::message::CatalogueEntry {
                code: concat!($part, ".", stringify!($code)),
                about: concat!($($about),+),
                english: $english,
                parameters: &[$((
                    stringify!($name),
                    <$kind as $crate::state::message::Parameter>::TYPESCRIPT,
                )),*],
                wording: &$crate::state::message::Wording {
                    code: concat!($part, ".", stringify!($code)),
                    english: $english,
                    names: &[$(stringify!($name)),*],
                    are_quoted: &[$(!stringify!($($quoted)?).is_empty()),*],
                },
                shapes: &[$(<$kind as $crate::state::message::Parameter>::SHAPE),*],
            }
        ),*];
    };
}

pub(super) use messages;
