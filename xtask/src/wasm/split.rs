//! Splits the module into what a first visit needs, and the rest.
//!
//! Most of the core is only needed for commands that are rare on a first visit. That part is
//! in a second file, which is loaded while the page already shows a swarm. The two share memory,
//! tables and globals, and call each other through a separate table. A call to a function that is
//! not loaded yet waits for it, so the behaviour does not change. Constants go with the code
//! that can reach them.
//!
//! Most functions of the second file are only called through pointers. Their slots in the table of
//! pointers share one stub for each signature, until the second file puts the functions there.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Context as _;
use walrus::ir::{
    Const, GlobalGet, GlobalSet, Instr, InstrSeq, Value, Visitor, VisitorMut, dfs_in_order,
    dfs_pre_order_mut,
};
use walrus::{
    ConstExpr, DataKind, ElementItems, ElementKind, ExportItem, FunctionBuilder, FunctionId,
    FunctionKind, GlobalId, GlobalKind, ImportKind, LocalFunction, Module, RefType, TableId,
    TypeId, ValType,
};

use super::constants::Constants;

/// The import name of the first file in the second.
const FIRST: &str = "first";
/// The import name of the function that loads the second file.
const REST: &str = "rest";
pub(super) const FETCH: &str = "fetch";
/// The table through which the files call each other.
const FAR: &str = "far";
/// Whether the second file is loaded.
const IS_WHOLE: &str = "isWhole";
/// The initial value of the globals that the split adds.
const ZERO: ConstExpr = ConstExpr::Value(Value::I32(0));

/// The values of walrus's flags for the globals and tables that the split adds.
const MUTABLE: bool = true;
const UNSHARED: bool = false;
const INDEXED_BY_I32: bool = false;

/// The two files.
pub(super) struct Halves {
    pub(super) first: Vec<u8>,
    pub(super) rest: Vec<u8>,
}

/// Adds a marker to each function: an exported global (`seen0`, `seen1`, ...) that is set to 1 when
/// the function is called.
pub(super) fn with_marks(module: &[u8]) -> anyhow::Result<Vec<u8>> {
    let mut module = Module::from_buffer(module)?;
    for (index, id) in functions(&module).into_iter().enumerate() {
        let FunctionKind::Local(function) = &mut module.funcs.get_mut(id).kind else {
            continue;
        };

        let mark = module
            .globals
            .add_local(ValType::I32, MUTABLE, UNSHARED, ZERO);
        module.exports.add(&format!("seen{index}"), mark);
        let mut body = function.builder_mut().func_body();
        body.const_at(0, Value::I32(1)).global_set_at(1, mark);
    }
    Ok(module.emit_wasm())
}

/// Splits a module into the functions whose indices are in `called`, and all others.
pub(super) fn split(
    module: &[u8],
    called: &BTreeSet<usize>,
    constants: &Constants,
) -> anyhow::Result<Halves> {
    let mut config = walrus::ModuleConfig::new();
    config.generate_name_section(false);
    let mut first = config.parse(module)?;
    let mut rest = config.parse(module)?;

    let border = Border::new(&mut first, called)?;
    border.reduce_to_first(&mut first)?;
    border.reduce_to_rest(&mut rest)?;

    let memory = rest.get_memory_id()?;
    for segment in constants.take_unreachable(&mut first)? {
        let offset = ConstExpr::Value(Value::I32(i32::try_from(segment.address)?));
        rest.data
            .add(DataKind::Active { memory, offset }, segment.bytes);
    }

    Ok(Halves {
        first: first.emit_wasm(),
        rest: rest.emit_wasm(),
    })
}

/// All functions by index, including imported ones.
fn functions(module: &Module) -> Vec<FunctionId> {
    module.funcs.iter().map(walrus::Function::id).collect()
}

/// The indices of the functions that are called from the other file. The table [`FAR`] contains
/// `from_first`, then `from_rest`.
struct Border {
    /// Functions in the second file that the first one calls.
    from_first: Vec<usize>,
    /// Functions in the first file, and imported ones, that the second one calls.
    from_rest: Vec<usize>,
    late_slots: Vec<LateSlot>,
}

/// A slot in the table of pointers whose function is in the second file.
struct LateSlot {
    slot: usize,
    function_index: usize,
}

/// The table of function pointers, with its initial contents.
struct PointerTable<'m> {
    id: TableId,
    /// The slot of `functions[0]`.
    first_slot: usize,
    functions: &'m mut Vec<FunctionId>,
}

fn pointer_table(module: &mut Module) -> anyhow::Result<PointerTable<'_>> {
    let mut elements = module.elements.iter_mut();
    let (Some(element), None) = (elements.next(), elements.next()) else {
        anyhow::bail!("the module should have one list of function pointers");
    };

    match (&element.kind, &mut element.items) {
        (
            &ElementKind::Active {
                table,
                offset: ConstExpr::Value(Value::I32(start)),
            },
            ElementItems::Functions(functions),
        ) => Ok(PointerTable {
            id: table,
            first_slot: usize::try_from(start)?,
            functions,
        }),
        _ => anyhow::bail!("the function pointers have no fixed slots"),
    }
}

/// Finds the slots of the functions of the second file, which `in_rest` maps to their indices.
fn late_slots(pointers: &PointerTable<'_>, in_rest: &BTreeMap<FunctionId, usize>) -> Vec<LateSlot> {
    let mut slots = Vec::new();
    for (id, slot) in pointers.functions.iter().zip(pointers.first_slot..) {
        if let Some(&function_index) = in_rest.get(id) {
            slots.push(LateSlot {
                slot,
                function_index,
            });
        }
    }
    slots
}

/// Makes each call through a pointer leave its slot in a global, for the stub that may be there.
struct SlotKeeper(GlobalId);

impl VisitorMut for SlotKeeper {
    fn start_instr_seq_mut(&mut self, sequence: &mut InstrSeq) {
        let global = self.0;
        for (instruction, location) in std::mem::take(&mut sequence.instrs) {
            if matches!(instruction, Instr::CallIndirect(_)) {
                // The slot is on top of the stack, and has to stay there for the call.
                sequence
                    .instrs
                    .push((GlobalSet { global }.into(), location));
                sequence
                    .instrs
                    .push((GlobalGet { global }.into(), location));
            }
            sequence.instrs.push((instruction, location));
        }
    }
}

/// Collects the functions that a function calls or takes the address of.
#[derive(Default)]
struct Callees(BTreeSet<FunctionId>);

impl Visitor<'_> for Callees {
    fn visit_function_id(&mut self, function: &FunctionId) {
        self.0.insert(*function);
    }
}

impl Callees {
    /// The functions that the host calls: the exported ones and the start function.
    fn of_host(module: &Module) -> Self {
        let mut callees = BTreeSet::new();
        for export in module.exports.iter() {
            if let ExportItem::Function(function) = export.item {
                callees.insert(function);
            }
        }
        callees.extend(module.start);
        Self(callees)
    }

    fn contains(&self, function: FunctionId) -> bool {
        self.0.contains(&function)
    }
}

impl Border {
    /// Finds the calls between the files, if the first has the `called` functions and the imports.
    /// The module stays as it is; only [`pointer_table`] needs it to be mutable.
    fn new(module: &mut Module, called: &BTreeSet<usize>) -> anyhow::Result<Self> {
        let mut first_callees = Callees::of_host(module);
        let mut rest_callees = Callees::default();
        // The functions of the second file, with their indices.
        let mut in_rest = BTreeMap::new();
        for (index, function) in module.funcs.iter().enumerate() {
            let FunctionKind::Local(body) = &function.kind else {
                continue;
            };
            if called.contains(&index) {
                dfs_in_order(&mut first_callees, body, body.entry_block());
            } else {
                in_rest.insert(function.id(), index);
                dfs_in_order(&mut rest_callees, body, body.entry_block());
            }
        }

        let mut from_first = Vec::new();
        let mut from_rest = Vec::new();
        for (index, id) in functions(module).into_iter().enumerate() {
            let is_in_rest = in_rest.contains_key(&id);
            if is_in_rest && first_callees.contains(id) {
                from_first.push(index);
            } else if !is_in_rest && rest_callees.contains(id) {
                from_rest.push(index);
            }
        }

        Ok(Self {
            from_first,
            from_rest,
            late_slots: late_slots(&pointer_table(module)?, &in_rest),
        })
    }

    fn far_count(&self) -> u64 {
        (self.from_first.len() + self.from_rest.len()) as u64
    }

    /// Reduces the module to the first file and exports what the second one needs.
    fn reduce_to_first(&self, module: &mut Module) -> anyhow::Result<()> {
        let functions = functions(module);
        for (name, item) in shared_items(module) {
            module.exports.add(&name, item);
        }

        let is_whole = module
            .globals
            .add_local(ValType::I32, MUTABLE, UNSHARED, ZERO);
        module.exports.add(IS_WHOLE, is_whole);
        let loader = add_loader(module, is_whole);
        self.share_stubs(module, loader, &functions)?;

        // Offer the functions that the second file calls.
        let size = self.far_count();
        let far = module
            .tables
            .add_local(INDEXED_BY_I32, size, Some(size), RefType::FUNCREF);
        module.exports.add(FAR, far);
        fill_table(
            module,
            far,
            self.from_first.len(),
            &self.from_rest,
            &functions,
        )?;

        // Once the calls into the second file are stubs, its code is unused and can be collected.
        for (slot, &index) in self.from_first.iter().enumerate() {
            replace_by_far_call(module, functions[index], far, slot, Some(loader))?;
        }
        walrus::passes::gc::run(module);
        Ok(())
    }

    /// Puts stubs into the late slots, one for each signature. A stub loads the second file, which
    /// fills the slot, and repeats the call.
    fn share_stubs(
        &self,
        module: &mut Module,
        loader: FunctionId,
        functions: &[FunctionId],
    ) -> anyhow::Result<()> {
        let called_slot = module
            .globals
            .add_local(ValType::I32, MUTABLE, UNSHARED, ZERO);
        for (_, function) in module.funcs.iter_local_mut() {
            let entry = function.entry_block();
            dfs_pre_order_mut(&mut SlotKeeper(called_slot), function, entry);
        }

        let table = pointer_table(module)?.id;
        let mut stubs = BTreeMap::new();
        for late in &self.late_slots {
            let ty = module.funcs.get(functions[late.function_index]).ty();
            let stub = *stubs.entry(ty).or_insert_with(|| {
                let slot = GlobalGet {
                    global: called_slot,
                };
                let stub = stub(module, ty, table, slot.into(), Some(loader));
                module.funcs.add_local(stub)
            });

            let pointers = pointer_table(module)?;
            pointers.functions[late.slot - pointers.first_slot] = stub;
        }
        Ok(())
    }

    /// Reduces the module to the second file, which imports all shared items.
    fn reduce_to_rest(&self, module: &mut Module) -> anyhow::Result<()> {
        let functions = functions(module);
        let pointers = pointer_table(module)?.id;
        remove_exports_and_segments(module);
        import_shared_items(module);

        // Offer the functions that the first file calls, directly or through pointers.
        let size = self.far_count();
        let (far, _) = module.add_import_table(
            FIRST,
            FAR,
            INDEXED_BY_I32,
            size,
            Some(size),
            RefType::FUNCREF,
        );
        fill_table(module, far, 0, &self.from_first, &functions)?;
        for run in self.late_slots.chunk_by(|a, b| a.slot + 1 == b.slot) {
            let indices: Vec<usize> = run.iter().map(|late| late.function_index).collect();
            fill_table(module, pointers, run[0].slot, &indices, &functions)?;
        }

        // Turn the calls into the first file into stubs.
        for (offset, &index) in self.from_rest.iter().enumerate() {
            let slot = self.from_first.len() + offset;
            replace_by_far_call(module, functions[index], far, slot, None)?;
        }

        // The start function tells the first file that the second is loaded.
        let (is_whole, _) =
            module.add_import_global(FIRST, IS_WHOLE, ValType::I32, MUTABLE, UNSHARED);
        let mut start = FunctionBuilder::new(&mut module.types, &[], &[]);
        start.func_body().i32_const(1).global_set(is_whole);
        module.start = Some(start.finish(Vec::new(), &mut module.funcs));

        walrus::passes::gc::run(module);
        Ok(())
    }
}

/// Adds a function that loads the second file unless it is loaded already.
fn add_loader(module: &mut Module, is_whole: GlobalId) -> FunctionId {
    let fetch_type = module.types.add(&[], &[]);
    let (fetch, _) = module.add_import_func(REST, FETCH, fetch_type);

    let mut loader = FunctionBuilder::new(&mut module.types, &[], &[]);
    let mut body = loader.func_body();
    body.global_get(is_whole);
    body.if_else(
        None,
        |_| {},
        |missing| {
            missing.call(fetch);
        },
    );
    loader.finish(Vec::new(), &mut module.funcs)
}

/// Removes all exports, and the initial contents of memory and tables.
fn remove_exports_and_segments(module: &mut Module) {
    let exports: Vec<_> = module.exports.iter().map(walrus::Export::id).collect();
    for id in exports {
        module.exports.delete(id);
    }
    let elements: Vec<_> = module.elements.iter().map(walrus::Element::id).collect();
    for id in elements {
        module.elements.delete(id);
    }
    let data: Vec<_> = module.data.iter().map(walrus::Data::id).collect();
    for id in data {
        module.data.delete(id);
    }
}

/// Makes the module import its memories, tables and globals from the first file.
fn import_shared_items(module: &mut Module) {
    for (name, item) in shared_items(module) {
        match item {
            ExportItem::Memory(id) => {
                let import = module.imports.add(FIRST, &name, ImportKind::Memory(id));
                let memory = module.memories.get_mut(id);
                memory.import = Some(import);
                memory.data_segments.clear();
            }
            ExportItem::Table(id) => {
                let import = module.imports.add(FIRST, &name, ImportKind::Table(id));
                let table = module.tables.get_mut(id);
                table.import = Some(import);
                table.elem_segments.clear();
            }
            ExportItem::Global(id) => {
                let import = module.imports.add(FIRST, &name, ImportKind::Global(id));
                module.globals.get_mut(id).kind = GlobalKind::Import(import);
            }
            ExportItem::Function(_) | ExportItem::Tag(_) => {}
        }
    }
}

/// The items that both files use, with common names.
fn shared_items(module: &Module) -> Vec<(String, ExportItem)> {
    let memories = module.memories.iter().map(|memory| memory.id().into());
    let tables = module.tables.iter().map(|table| table.id().into());
    let globals = module.globals.iter().map(|global| global.id().into());
    memories
        .chain(tables)
        .chain(globals)
        .enumerate()
        .map(|(index, item)| (format!("shared{index}"), item))
        .collect()
}

/// Fills a table with the functions at `indices`, starting at a slot.
fn fill_table(
    module: &mut Module,
    table: TableId,
    slot: usize,
    indices: &[usize],
    functions: &[FunctionId],
) -> anyhow::Result<()> {
    let offset = ConstExpr::Value(Value::I32(i32::try_from(slot)?));
    let items = indices.iter().map(|&index| functions[index]).collect();
    let kind = ElementKind::Active { table, offset };
    let element = module.elements.add(kind, ElementItems::Functions(items));
    module.tables.get_mut(table).elem_segments.insert(element);
    Ok(())
}

/// Replaces a function by a call through the table, after `loader` has made sure that the other
/// file is loaded.
fn replace_by_far_call(
    module: &mut Module,
    id: FunctionId,
    table: TableId,
    slot: usize,
    loader: Option<FunctionId>,
) -> anyhow::Result<()> {
    let ty = module.funcs.get(id).ty();
    let value = Value::I32(i32::try_from(slot).context("too many functions")?);
    let stub = stub(module, ty, table, Const { value }.into(), loader);

    let function = module.funcs.get_mut(id);
    if let FunctionKind::Import(import) = &function.kind {
        module.imports.delete(import.import);
    }
    function.kind = FunctionKind::Local(stub);
    Ok(())
}

/// A function that passes its arguments on to the slot that an instruction gives.
fn stub(
    module: &mut Module,
    ty: TypeId,
    table: TableId,
    slot: Instr,
    loader: Option<FunctionId>,
) -> LocalFunction {
    let (params, results) = module.types.params_results(ty);
    let params = params.to_vec();
    let results = results.to_vec();
    let arguments: Vec<_> = params.iter().map(|ty| module.locals.add(*ty)).collect();

    let mut stub = FunctionBuilder::new(&mut module.types, &params, &results);
    let mut body = stub.func_body();
    if let Some(loader) = loader {
        body.call(loader);
    }
    for &argument in &arguments {
        body.local_get(argument);
    }
    body.instr(slot).call_indirect(ty, table);
    stub.local_func(arguments)
}
