//! Reorders the functions of the module so that similar ones are adjacent.
//!
//! Rust instantiates generic code once per type, and the linker sorts functions by size. Gzip only
//! finds repetitions within 32 KiB, so placing the copies next to each other reduces the compressed
//! size by about a fifteenth without changing the module's behaviour.
//!
//! Names find the copies of one function. Comparing the code also finds functions that only
//! resemble each other. That is slower, so it is done for the file that a first visit waits for.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::convert::Infallible;

use anyhow::Context as _;
use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{CodeSection, FunctionSection, Module};
use wasmparser::{
    CodeSectionReader, CustomSectionReader, FunctionBody, FunctionSectionReader, KnownCustom, Name,
    Operator, Parser, Payload, TypeRef,
};

use super::similar;

/// Indices below this take one byte in a call.
const SHORT_INDICES: usize = 128;

/// What makes functions neighbours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SortKey {
    Name,
    Code,
}

/// Returns the module with sorted functions and without the name section.
pub(super) fn sort_functions(module: &[u8], key: SortKey) -> anyhow::Result<Vec<u8>> {
    let mut sorted = Module::new();
    let mut order = Order::of(module, key)?;
    let done = order.parse_core_module(&mut sorted, Parser::new(0), module);
    done.map_err(|error| anyhow::anyhow!("{error}"))?;
    Ok(sorted.finish())
}

/// The new order of functions.
struct Order {
    /// Imported functions come first and keep their positions.
    import_count: u32,
    /// The old index of each function, in the new order.
    old: Vec<usize>,
    /// The new index of each function.
    new: Vec<u32>,
}

impl Order {
    fn of(module: &[u8], key: SortKey) -> anyhow::Result<Self> {
        let mut names = BTreeMap::new();
        let mut import_count = 0;
        let mut bodies: Vec<FunctionBody<'_>> = Vec::new();
        for payload in Parser::new(0).parse_all(module) {
            match payload? {
                Payload::ImportSection(imports) => {
                    for import in imports.into_imports() {
                        import_count += u32::from(matches!(import?.ty, TypeRef::Func(_)));
                    }
                }
                Payload::CodeSectionEntry(body) => bodies.push(body),
                Payload::CustomSection(section) => {
                    if let KnownCustom::Name(section) = section.as_known() {
                        for name in section {
                            if let Name::Function(functions) = name? {
                                for function in functions {
                                    let function = function?;
                                    names.insert(function.index, without_hash(function.name));
                                }
                            }
                        }
                    }
                }
                _ => {}
            }
        }
        anyhow::ensure!(!names.is_empty(), "the module has no names of functions");
        let place = |old: usize| u32::try_from(old).context("too many functions");
        let mut old: Vec<usize> = (0..bodies.len()).collect();
        let mut keys = Vec::with_capacity(bodies.len());
        for (index, body) in bodies.iter().enumerate() {
            keys.push((names.get(&(import_count + place(index)?)), body.as_bytes()));
        }
        old.sort_by_key(|&index| keys[index]);
        if key == SortKey::Code {
            let calls = count_calls(&bodies, import_count)?;
            let mut most_called = old.clone();
            most_called.sort_by_key(|&index| Reverse(calls[index]));
            most_called.truncate(SHORT_INDICES.saturating_sub(import_count as usize));
            let groups: (Vec<usize>, Vec<usize>) =
                old.iter().partition(|index| most_called.contains(index));
            old.clear();
            for group in [groups.0, groups.1] {
                let code: Vec<&[u8]> = group.iter().map(|&it| bodies[it].as_bytes()).collect();
                old.extend(similar::chain(&code).into_iter().map(|it| group[it]));
            }
        }
        let mut new = vec![0; old.len()];
        for (now, &before) in old.iter().enumerate() {
            new[before] = place(now)?;
        }
        Ok(Self {
            import_count,
            old,
            new,
        })
    }
}

/// For each function, the number of places that call it.
fn count_calls(bodies: &[FunctionBody<'_>], import_count: u32) -> anyhow::Result<Vec<usize>> {
    let mut calls = vec![0; bodies.len()];
    for body in bodies {
        for operator in body.get_operators_reader()? {
            if let Operator::Call { function_index } = operator? {
                let own = function_index.checked_sub(import_count);
                if let Some(count) = own.and_then(|own| calls.get_mut(own as usize)) {
                    *count += 1;
                }
            }
        }
    }
    Ok(calls)
}

/// A mangled name without the hash that distinguishes copies of a function.
fn without_hash(name: &str) -> &str {
    name.rsplit_once("17h").map_or(name, |(name, _)| name)
}

impl Reencode for Order {
    type Error = Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, Error<Infallible>> {
        let own = function.checked_sub(self.import_count);
        let place = own.and_then(|own| self.new.get(own as usize));
        Ok(place.map_or(function, |place| self.import_count + place))
    }

    fn parse_function_section(
        &mut self,
        functions: &mut FunctionSection,
        section: FunctionSectionReader<'_>,
    ) -> Result<(), Error<Infallible>> {
        let types = section.into_iter().collect::<Result<Vec<u32>, _>>()?;
        for &before in &self.old {
            functions.function(types[before]);
        }
        Ok(())
    }

    fn parse_code_section(
        &mut self,
        code: &mut CodeSection,
        section: CodeSectionReader<'_>,
    ) -> Result<(), Error<Infallible>> {
        let bodies = section.into_iter().collect::<Result<Vec<_>, _>>()?;
        for before in self.old.clone() {
            self.parse_function_body(code, bodies[before].clone())?;
        }
        Ok(())
    }

    fn parse_custom_section(
        &mut self,
        module: &mut Module,
        section: CustomSectionReader<'_>,
    ) -> Result<(), Error<Infallible>> {
        if !matches!(section.as_known(), KnownCustom::Name(_)) {
            module.section(&self.custom_section(section)?);
        }
        Ok(())
    }
}
