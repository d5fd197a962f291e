//! Finds the constants (texts, tables) that only the second file needs.
//!
//! The linker's relocations list every address of a constant that occurs in the module, and its
//! symbols give the extent of each. Code can only read a constant through such an address, which it
//! contains or finds in another constant. What the first file cannot reach that way is loaded with
//! the second. A number that only looks like an address keeps a constant in the first file, which
//! is safe.

use std::collections::BTreeMap;
use std::ops::Range;

use anyhow::Context as _;
use walrus::ir::{Instr, InstrLocId, Value, Visitor, dfs_in_order};
use walrus::{ConstExpr, DataKind, GlobalKind, Module};
use wasmparser::{KnownCustom, Linking, Operator, Parser, Payload, RelocationType, SymbolInfo};

/// For each address in the module, the memory of the constants that it stands for. An address can
/// lie outside of its constant, as for a table whose first index is not zero.
#[derive(Debug, Default)]
pub(super) struct Constants(BTreeMap<u32, Vec<Range<usize>>>);

/// Initial contents of memory.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Segment {
    pub(super) address: usize,
    pub(super) bytes: Vec<u8>,
}

impl Constants {
    /// Reads a module that was linked with `--emit-relocs`.
    pub(super) fn of(linked: &[u8]) -> anyhow::Result<Self> {
        let (mut starts, mut symbols, mut relocations) = (Vec::new(), Vec::new(), Vec::new());
        for payload in Parser::new(0).parse_all(linked) {
            match payload? {
                Payload::DataSection(segments) => {
                    for segment in segments {
                        starts.push(start_of(&segment?)?);
                    }
                }
                Payload::CustomSection(section) => match section.as_known() {
                    KnownCustom::Linking(parts) => {
                        for part in parts {
                            if let Linking::SymbolTable(table) = part? {
                                symbols = table.into_iter().collect::<Result<_, _>>()?;
                            }
                        }
                    }
                    KnownCustom::Reloc(section) => relocations.extend(section.entries()),
                    _ => {}
                },
                _ => {}
            }
        }
        let mut constants = Self::default();
        for relocation in relocations {
            let relocation = relocation?;
            // The index of this kind is not that of a symbol.
            if relocation.ty == RelocationType::TypeIndexLeb {
                continue;
            }
            let symbol = symbols.get(relocation.index as usize);
            if let SymbolInfo::Data {
                symbol: Some(data), ..
            } = symbol.context("a relocation without a symbol")?
                && let Some(segment) = starts.get(data.index as usize)
            {
                let start = segment + data.offset;
                let address = start.wrapping_add_signed(i32::try_from(relocation.addend)?);
                let extent = start as usize..(start + data.size) as usize;
                constants.0.entry(address).or_default().push(extent);
            }
        }
        anyhow::ensure!(!constants.0.is_empty(), "the module has no relocations");
        Ok(constants)
    }

    /// Takes the constants out of the first file that its code cannot reach. Zeros take their
    /// place, which compress better than many small segments.
    pub(super) fn take_unreachable(&self, first: &mut Module) -> anyhow::Result<Vec<Segment>> {
        let (mut memory, mut places) = (Vec::new(), Vec::new());
        for data in first.data.iter() {
            let DataKind::Active {
                offset: ConstExpr::Value(Value::I32(start)),
                ..
            } = data.kind
            else {
                anyhow::bail!("a data segment has no fixed address");
            };
            let start = usize::try_from(start)?;
            let extent = start..start + data.value.len();
            memory.resize(memory.len().max(extent.end), 0);
            memory[extent.clone()].copy_from_slice(&data.value);
            places.push((data.id(), extent));
        }
        super::paths::blank(&mut memory);
        let taken = self.take(&mut memory, numbers_in(first));
        for (id, extent) in places {
            first.data.get_mut(id).value = memory[extent].to_vec();
        }
        Ok(taken)
    }

    /// Takes the constants out of memory to which none of the numbers leads.
    fn take(&self, memory: &mut [u8], mut numbers: Vec<u32>) -> Vec<Segment> {
        let length = memory.len();
        let within = |extent: &Range<usize>| extent.start.min(length)..extent.end.min(length);
        let mut is_late = vec![false; length];
        for extent in self.0.values().flatten() {
            is_late[within(extent)].fill(true);
        }
        let mut unvisited = self.0.clone();
        while let Some(number) = numbers.pop() {
            for extent in unvisited.remove(&number).unwrap_or_default() {
                is_late[within(&extent)].fill(false);
                let words = memory[within(&extent)].windows(4);
                numbers.extend(
                    words
                        .filter_map(|word| word.try_into().ok())
                        .map(u32::from_le_bytes),
                );
            }
        }
        let (mut taken, mut address) = (Vec::new(), 0);
        for run in is_late.chunk_by(|a, b| a == b) {
            let bytes = &mut memory[address..address + run.len()];
            // Memory starts as zeros.
            if run[0] && bytes.iter().any(|&byte| byte != 0) {
                taken.push(Segment {
                    address,
                    bytes: bytes.to_vec(),
                });
                bytes.fill(0);
            }
            address += run.len();
        }
        taken
    }
}

fn start_of(segment: &wasmparser::Data<'_>) -> anyhow::Result<u32> {
    if let wasmparser::DataKind::Active { offset_expr, .. } = &segment.kind
        && let Operator::I32Const { value } = offset_expr.get_operators_reader().read()?
    {
        return Ok(value.cast_unsigned());
    }
    anyhow::bail!("a data segment has no fixed address")
}

/// The numbers in code and globals that can be addresses.
fn numbers_in(module: &Module) -> Vec<u32> {
    struct Numbers(Vec<u32>);

    impl Visitor<'_> for Numbers {
        fn visit_instr(&mut self, instruction: &Instr, _: &InstrLocId) {
            self.0.extend(match instruction {
                Instr::Const(constant) => number(constant.value),
                Instr::Load(load) => u32::try_from(load.arg.offset).ok(),
                Instr::LoadSimd(load) => u32::try_from(load.arg.offset).ok(),
                Instr::Store(store) => u32::try_from(store.arg.offset).ok(),
                _ => None,
            });
        }
    }

    let mut numbers = Numbers(Vec::new());
    for (_, function) in module.funcs.iter_local() {
        dfs_in_order(&mut numbers, function, function.entry_block());
    }
    for global in module.globals.iter() {
        if let GlobalKind::Local(ConstExpr::Value(value)) = global.kind {
            numbers.0.extend(number(value));
        }
    }
    numbers.0
}

fn number(value: Value) -> Option<u32> {
    match value {
        Value::I32(number) => Some(number.cast_unsigned()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_an_address_leads_to_stays() {
        // A pointer to "near", two texts that share their end, and a table with an address outside
        // of it.
        let mut memory = *b"\x04\0\0\0nearfar-endtable";
        let extents = [(0, 0..4), (4, 4..8), (8, 8..15), (12, 12..15), (99, 15..20)];
        let constants = Constants(
            extents
                .map(|(address, extent)| (address, vec![extent]))
                .into(),
        );
        let taken = constants.take(&mut memory, vec![0, 12, 99, 7]);
        assert_eq!(&memory, b"\x04\0\0\0near\0\0\0\0endtable");
        assert_eq!(
            taken,
            [Segment {
                address: 8,
                bytes: b"far-".to_vec()
            }]
        );
    }
}
