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
use wasmparser::{
    KnownCustom, Linking, Operator, Parser, Payload, RelocationEntry, RelocationType, SymbolInfo,
};

/// For each address in the module, the memory of the constants that it stands for. An address can
/// lie outside of its constant, as for a table whose first index is not zero.
#[derive(Debug, Default)]
pub(super) struct Constants {
    extents: BTreeMap<u32, Vec<Range<usize>>>,
}

/// Initial contents of memory.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Segment {
    pub(super) address: usize,
    pub(super) bytes: Vec<u8>,
}

/// What the linker has recorded about the data of a module.
#[derive(Default)]
struct LinkerTables<'m> {
    /// The address of each data segment.
    segment_starts: Vec<u32>,
    symbols: Vec<SymbolInfo<'m>>,
    relocations: Vec<RelocationEntry>,
}

impl<'m> LinkerTables<'m> {
    fn parse(linked: &'m [u8]) -> anyhow::Result<Self> {
        let mut tables = Self::default();
        for payload in Parser::new(0).parse_all(linked) {
            match payload? {
                Payload::DataSection(segments) => {
                    for segment in segments {
                        tables.segment_starts.push(start_of(&segment?)?);
                    }
                }
                Payload::CustomSection(section) => tables.read_section(section.as_known())?,
                _ => {}
            }
        }
        Ok(tables)
    }

    fn read_section(&mut self, section: KnownCustom<'m>) -> anyhow::Result<()> {
        match section {
            KnownCustom::Linking(parts) => {
                for part in parts {
                    if let Linking::SymbolTable(table) = part? {
                        self.symbols = table.into_iter().collect::<Result<_, _>>()?;
                    }
                }
            }
            KnownCustom::Reloc(section) => {
                for relocation in section.entries() {
                    self.relocations.push(relocation?);
                }
            }
            _ => {}
        }
        Ok(())
    }
}

impl Constants {
    /// Reads a module that was linked with `--emit-relocs`.
    pub(super) fn parse(linked: &[u8]) -> anyhow::Result<Self> {
        let tables = LinkerTables::parse(linked)?;

        let mut constants = Self::default();
        for relocation in &tables.relocations {
            // The index of this kind is not that of a symbol.
            if relocation.ty == RelocationType::TypeIndexLeb {
                continue;
            }

            let symbol = tables
                .symbols
                .get(relocation.index as usize)
                .context("a relocation without a symbol")?;
            // Only data that the module defines is a constant; functions and globals are not.
            if let SymbolInfo::Data {
                symbol: Some(data), ..
            } = symbol
                && let Some(segment_start) = tables.segment_starts.get(data.index as usize)
            {
                let start = segment_start + data.offset;
                let address = start.wrapping_add_signed(i32::try_from(relocation.addend)?);
                let extent = start as usize..(start + data.size) as usize;
                constants.extents.entry(address).or_default().push(extent);
            }
        }

        anyhow::ensure!(
            !constants.extents.is_empty(),
            "the module has no relocations"
        );
        Ok(constants)
    }

    /// Takes the constants out of the first file that its code cannot reach. Zeros take their
    /// place, which compress better than many small segments.
    pub(super) fn take_unreachable(&self, first: &mut Module) -> anyhow::Result<Vec<Segment>> {
        // Lay out the data segments as they will be in memory.
        let mut memory = Vec::new();
        let mut segment_extents = Vec::new();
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
            segment_extents.push((data.id(), extent));
        }

        super::paths::blank(&mut memory);
        let taken = self.take(&mut memory, numbers_in(first));

        for (id, extent) in segment_extents {
            first.data.get_mut(id).value = memory[extent].to_vec();
        }
        Ok(taken)
    }

    /// Takes the constants out of memory to which none of the numbers leads.
    fn take(&self, memory: &mut [u8], numbers: Vec<u32>) -> Vec<Segment> {
        let is_unreachable = self.unreachable_bytes(memory, numbers);

        let mut taken = Vec::new();
        let mut address = 0;
        for run in is_unreachable.chunk_by(|a, b| a == b) {
            let is_run_unreachable = run[0];
            let bytes = &mut memory[address..address + run.len()];
            // Memory starts as zeros, so zeros need no segment.
            if is_run_unreachable && bytes.iter().any(|&byte| byte != 0) {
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

    /// Marks each byte of memory that belongs to a constant, unless one of the numbers leads to it,
    /// directly or through other constants.
    fn unreachable_bytes(&self, memory: &[u8], mut numbers: Vec<u32>) -> Vec<bool> {
        let length = memory.len();
        let clamp = |extent: &Range<usize>| extent.start.min(length)..extent.end.min(length);

        let mut is_unreachable = vec![false; length];
        for extent in self.extents.values().flatten() {
            is_unreachable[clamp(extent)].fill(true);
        }

        let mut unvisited = self.extents.clone();
        while let Some(number) = numbers.pop() {
            for extent in unvisited.remove(&number).unwrap_or_default() {
                is_unreachable[clamp(&extent)].fill(false);

                // Any four bytes of the constant can be the address of another one.
                let words = memory[clamp(&extent)]
                    .windows(size_of::<u32>())
                    .filter_map(|word| word.try_into().ok())
                    .map(u32::from_le_bytes);
                numbers.extend(words);
            }
        }
        is_unreachable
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
        let constants = Constants {
            extents: extents
                .map(|(address, extent)| (address, vec![extent]))
                .into(),
        };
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
