//! A type has its methods in its own layer.
//!
//! A method needs no import. If a higher layer defined one, a lower layer could call it, and the
//! check of imports would not notice.

use std::collections::BTreeSet;

use super::layers::layer_of;
use super::type_names::defined_type;

/// An `impl` block without a trait.
struct InherentImpl {
    /// The file and the line.
    place: String,
    type_in_layer: TypeInLayer,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct TypeInLayer {
    name: String,
    layer: &'static str,
}

/// The types and the inherent `impl` blocks of the files read so far.
#[derive(Default)]
pub(super) struct InherentImpls {
    definitions: BTreeSet<TypeInLayer>,
    blocks: Vec<InherentImpl>,
}

impl InherentImpls {
    /// Reads a file.
    pub(super) fn read(&mut self, file: &str, text: &str) {
        let Some(layer) = layer_of(file) else {
            return;
        };
        let in_layer = |name: &str| TypeInLayer {
            name: name.to_owned(),
            layer,
        };

        for (line, number) in text.lines().zip(1..) {
            if let Some(name) = defined_type(line.trim_start()) {
                self.definitions.insert(in_layer(name));
            } else if let Some(name) = implemented_type(line) {
                self.blocks.push(InherentImpl {
                    place: format!("{file}:{number}"),
                    type_in_layer: in_layer(name),
                });
            }
        }
    }

    /// Returns a violation for each block whose type only another layer defines.
    pub(super) fn findings(&self) -> Vec<String> {
        self.blocks
            .iter()
            .filter(|block| !self.definitions.contains(&block.type_in_layer))
            .filter_map(|block| {
                let name = &block.type_in_layer.name;
                let definition = self.definitions.iter().find(|it| it.name == *name)?;
                Some(format!(
                    "{}: `{name}` belongs to the layer `{}`; move these methods there, or write \
                     functions",
                    block.place, definition.layer
                ))
            })
            .collect()
    }
}

/// Returns `Type` for a line such as `impl<T> path::Type<T> {`.
fn implemented_type(line: &str) -> Option<&str> {
    let header = line.strip_prefix("impl")?;
    if header.contains(" for ") {
        return None;
    }

    let path = match header.strip_prefix(' ') {
        Some(path) => path,
        None => header.split_once("> ")?.1,
    };
    path.split(['<', ' ']).next()?.rsplit("::").next()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn methods_in_a_higher_layer_are_found() {
        for (file, text, expected) in [
            ("core/src/run/a.rs", "impl Mask {", 1),
            ("core/src/run/a.rs", "impl<T: Into<u8>> base::Mask<T> {", 1),
            ("core/src/run/a.rs", "impl From<Run> for Mask {", 0),
            ("core/src/base/a.rs", "impl Mask {", 0),
        ] {
            let mut impls = InherentImpls::default();
            impls.read(file, text);
            impls.read("core/src/base/mask.rs", "pub struct Mask;");
            assert_eq!(impls.findings().len(), expected, "{file}: {text}");
        }
    }
}
