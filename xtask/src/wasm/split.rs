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

/// The two files.
pub(super) struct Halves {
    pub(super) first: Vec<u8>,
    pub(super) rest: Vec<u8>,
}

/// Adds a marker to each function: an exported global (`seen0`, `seen1`, ...) that is set to 1 when
/// the function is called.
pub(super) fn with_marks(module: &[u8]) -> anyhow::Result<Vec<u8>> {
    let mut module = Module::from_buffer(module)?;
    for (place, id) in functions(&module).into_iter().enumerate() {
        let FunctionKind::Local(function) = &mut module.funcs.get_mut(id).kind else {
            continue;
        };
        let zero = ConstExpr::Value(Value::I32(0));
        let mark = module.globals.add_local(ValType::I32, true, false, zero);
        module.exports.add(&format!("seen{place}"), mark);
        let mut body = function.builder_mut().func_body();
        body.const_at(0, Value::I32(1)).global_set_at(1, mark);
    }
    Ok(module.emit_wasm())
}

/// Splits a module into the functions that were called, and all others.
pub(super) fn split(
    module: &[u8],
    seen: &BTreeSet<usize>,
    constants: &Constants,
) -> anyhow::Result<Halves> {
    let mut config = walrus::ModuleConfig::new();
    config.generate_name_section(false);
    let mut first = config.parse(module)?;
    let mut rest = config.parse(module)?;
    let border = Border::of(&mut first, seen)?;
    border.close_first(&mut first)?;
    border.close_rest(&mut rest)?;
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

/// The functions that are called from the other file. The table contains the first list, then the
/// second.
struct Border {
    /// Functions in the second file that the first one calls.
    from_first: Vec<usize>,
    /// Functions in the first file, and imported ones, that the second one calls.
    from_rest: Vec<usize>,
    /// The slots in the table of pointers whose functions are in the second file, with these.
    late_slots: Vec<(usize, usize)>,
}

/// The table of function pointers, the slot of its first function, and its functions.
fn pointers(module: &mut Module) -> anyhow::Result<(TableId, usize, &mut Vec<FunctionId>)> {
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
        ) => Ok((table, usize::try_from(start)?, functions)),
        _ => anyhow::bail!("the function pointers have no fixed slots"),
    }
}

/// Makes each call through a pointer leave its slot in a global, for the stub that may be there.
struct SlotKeeper(GlobalId);

impl VisitorMut for SlotKeeper {
    fn start_instr_seq_mut(&mut self, sequence: &mut InstrSeq) {
        let global = self.0;
        for (instruction, place) in std::mem::take(&mut sequence.instrs) {
            if matches!(instruction, Instr::CallIndirect(_)) {
                let keep: [Instr; 2] = [GlobalSet { global }.into(), GlobalGet { global }.into()];
                sequence.instrs.extend(keep.map(|it| (it, place)));
            }
            sequence.instrs.push((instruction, place));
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

impl Border {
    fn of(module: &mut Module, seen: &BTreeSet<usize>) -> anyhow::Result<Self> {
        let (mut by_first, mut by_rest) = (Callees::default(), Callees::default());
        for export in module.exports.iter() {
            if let ExportItem::Function(function) = export.item {
                by_first.0.insert(function);
            }
        }
        by_first.0.extend(module.start);
        let mut is_first = Vec::new();
        for (place, function) in module.funcs.iter().enumerate() {
            let FunctionKind::Local(body) = &function.kind else {
                is_first.push(true);
                continue;
            };
            is_first.push(seen.contains(&place));
            let callees = if seen.contains(&place) {
                &mut by_first
            } else {
                &mut by_rest
            };
            dfs_in_order(callees, body, body.entry_block());
        }
        let called = |callees: &Callees, first: bool| {
            let places = functions(module).into_iter().enumerate();
            places
                .filter(|(place, id)| is_first[*place] == first && callees.0.contains(id))
                .map(|(place, _)| place)
                .collect()
        };
        let (from_first, from_rest) = (called(&by_first, false), called(&by_rest, true));
        let places: BTreeMap<FunctionId, usize> = functions(module).into_iter().zip(0..).collect();
        let (_, start, pointed) = pointers(module)?;
        let slots = (start..).zip(pointed.iter().map(|id| places[id]));
        Ok(Self {
            from_first,
            from_rest,
            late_slots: slots.filter(|&(_, place)| !is_first[place]).collect(),
        })
    }

    fn far_count(&self) -> u64 {
        (self.from_first.len() + self.from_rest.len()) as u64
    }

    /// Reduces the module to the first file and exports what the second one needs.
    fn close_first(&self, module: &mut Module) -> anyhow::Result<()> {
        let functions = functions(module);
        for (name, item) in shared(module) {
            module.exports.add(&name, item);
        }
        let zero = ConstExpr::Value(Value::I32(0));
        let is_whole = module.globals.add_local(ValType::I32, true, false, zero);
        module.exports.add(IS_WHOLE, is_whole);
        let door = door(module, is_whole);
        self.share_stubs(module, door, &functions)?;

        let size = self.far_count();
        let far = module
            .tables
            .add_local(false, size, Some(size), RefType::FUNCREF);
        module.exports.add(FAR, far);
        fill(
            module,
            far,
            self.from_first.len(),
            &self.from_rest,
            &functions,
        )?;
        for (slot, &place) in self.from_first.iter().enumerate() {
            call_far(module, functions[place], far, slot, Some(door))?;
        }
        walrus::passes::gc::run(module);
        Ok(())
    }

    /// Puts stubs into the late slots. One loads the second file, which fills its slot, and repeats
    /// the call.
    fn share_stubs(
        &self,
        module: &mut Module,
        door: FunctionId,
        functions: &[FunctionId],
    ) -> anyhow::Result<()> {
        let zero = ConstExpr::Value(Value::I32(0));
        let called = module.globals.add_local(ValType::I32, true, false, zero);
        for (_, function) in module.funcs.iter_local_mut() {
            let entry = function.entry_block();
            dfs_pre_order_mut(&mut SlotKeeper(called), function, entry);
        }
        let (table, start, _) = pointers(module)?;
        let mut stubs = BTreeMap::new();
        for &(slot, place) in &self.late_slots {
            let ty = module.funcs.get(functions[place]).ty();
            let stub = *stubs.entry(ty).or_insert_with(|| {
                let slot = GlobalGet { global: called }.into();
                let stub = stub(module, ty, table, slot, Some(door));
                module.funcs.add_local(stub)
            });
            pointers(module)?.2[slot - start] = stub;
        }
        Ok(())
    }

    /// Reduces the module to the second file, which imports all shared items.
    fn close_rest(&self, module: &mut Module) -> anyhow::Result<()> {
        let functions = functions(module);
        let (table, ..) = pointers(module)?;
        empty(module);
        for (name, item) in shared(module) {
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
        let size = self.far_count();
        let (far, _) =
            module.add_import_table(FIRST, FAR, false, size, Some(size), RefType::FUNCREF);
        fill(module, far, 0, &self.from_first, &functions)?;
        for run in self.late_slots.chunk_by(|a, b| a.0 + 1 == b.0) {
            let places: Vec<usize> = run.iter().map(|it| it.1).collect();
            fill(module, table, run[0].0, &places, &functions)?;
        }
        for (index, &place) in self.from_rest.iter().enumerate() {
            let slot = self.from_first.len() + index;
            call_far(module, functions[place], far, slot, None)?;
        }

        let (is_whole, _) = module.add_import_global(FIRST, IS_WHOLE, ValType::I32, true, false);
        let mut start = FunctionBuilder::new(&mut module.types, &[], &[]);
        start.func_body().i32_const(1).global_set(is_whole);
        module.start = Some(start.finish(Vec::new(), &mut module.funcs));
        walrus::passes::gc::run(module);
        Ok(())
    }
}

/// Adds the function that loads the second file, unless it is there.
fn door(module: &mut Module, is_whole: GlobalId) -> FunctionId {
    let nothing = module.types.add(&[], &[]);
    let (fetch, _) = module.add_import_func(REST, FETCH, nothing);
    let mut door = FunctionBuilder::new(&mut module.types, &[], &[]);
    let mut body = door.func_body();
    body.global_get(is_whole);
    body.if_else(
        None,
        |_| {},
        |missing| {
            missing.call(fetch);
        },
    );
    door.finish(Vec::new(), &mut module.funcs)
}

/// Removes all exports, and the initial contents of memory and tables.
fn empty(module: &mut Module) {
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

/// The items that both files use, with common names.
fn shared(module: &Module) -> Vec<(String, ExportItem)> {
    let memories = module.memories.iter().map(|one| one.id().into());
    let tables = module.tables.iter().map(|one| one.id().into());
    let globals = module.globals.iter().map(|one| one.id().into());
    let all = memories.chain(tables).chain(globals).enumerate();
    all.map(|(index, item)| (format!("shared{index}"), item))
        .collect()
}

/// Fills a table with functions, starting at a slot.
fn fill(
    module: &mut Module,
    table: TableId,
    slot: usize,
    places: &[usize],
    functions: &[FunctionId],
) -> anyhow::Result<()> {
    let offset = ConstExpr::Value(Value::I32(i32::try_from(slot)?));
    let items = places.iter().map(|&place| functions[place]).collect();
    let kind = ElementKind::Active { table, offset };
    let element = module.elements.add(kind, ElementItems::Functions(items));
    module.tables.get_mut(table).elem_segments.insert(element);
    Ok(())
}

/// Replaces a function by a call through the table, after `door` has made sure that the other file
/// is loaded.
fn call_far(
    module: &mut Module,
    id: FunctionId,
    table: TableId,
    slot: usize,
    door: Option<FunctionId>,
) -> anyhow::Result<()> {
    let ty = module.funcs.get(id).ty();
    let value = Value::I32(i32::try_from(slot).context("too many functions")?);
    let stub = stub(module, ty, table, Const { value }.into(), door);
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
    door: Option<FunctionId>,
) -> LocalFunction {
    let (params, results) = module.types.params_results(ty);
    let (params, results) = (params.to_vec(), results.to_vec());
    let arguments: Vec<_> = params.iter().map(|ty| module.locals.add(*ty)).collect();
    let mut stub = FunctionBuilder::new(&mut module.types, &params, &results);
    let mut body = stub.func_body();
    if let Some(door) = door {
        body.call(door);
    }
    for &argument in &arguments {
        body.local_get(argument);
    }
    body.instr(slot).call_indirect(ty, table);
    stub.local_func(arguments)
}
