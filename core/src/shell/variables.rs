//! The variables of a shell.
//!
//! Each line and each subshell works on a copy of them. So they are kept in chunks, and a copy
//! shares those that it has not changed.

use std::sync::Arc;

/// A chunk is split when it has more variables.
const CHUNK_LENGTH_MAX: usize = 64;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Variable {
    pub(super) value: Arc<str>,
    pub(super) is_exported: bool,
}

/// It is in order of name, and never empty.
type VariableChunk = Arc<Vec<(Arc<str>, Variable)>>;

/// Variables in order of name.
#[derive(Clone, Debug, Default)]
pub(super) struct VariableTable(Arc<Vec<VariableChunk>>);

impl VariableTable {
    /// Returns the chunk that has a name or would get it, and the place in that chunk.
    fn find(&self, name: &str) -> (usize, Result<usize, usize>) {
        let index = self
            .0
            .partition_point(|it| *it[0].0 <= *name)
            .saturating_sub(1);
        let place = self.0.get(index).map_or(Err(0), |chunk| {
            chunk.binary_search_by(|it| (*it.0).cmp(name))
        });
        (index, place)
    }

    pub(super) fn get(&self, name: &str) -> Option<&Variable> {
        let (index, place) = self.find(name);
        place.ok().map(|place| &self.0[index][place].1)
    }

    /// Sets or removes a variable.
    pub(super) fn put(&mut self, name: &str, variable: Option<Variable>) {
        let (index, place) = self.find(name);
        let chunks = Arc::make_mut(&mut self.0);
        if chunks.is_empty() {
            chunks.push(Arc::default());
        }
        let chunk = Arc::make_mut(&mut chunks[index]);
        match (place, variable) {
            (Ok(place), Some(variable)) => chunk[place].1 = variable,
            (Ok(place), None) => drop(chunk.remove(place)),
            (Err(place), Some(variable)) => chunk.insert(place, (name.into(), variable)),
            (Err(_), None) => {}
        }
        if chunk.is_empty() {
            chunks.remove(index);
        } else if chunk.len() > CHUNK_LENGTH_MAX {
            let later = chunk.split_off(CHUNK_LENGTH_MAX / 2);
            chunks.insert(index + 1, Arc::new(later));
        }
    }

    pub(super) fn count(&self) -> usize {
        self.0.iter().map(|it| it.len()).sum()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&str, &Variable)> {
        self.0
            .iter()
            .flat_map(|it| it.iter())
            .map(|(name, it)| (&**name, it))
    }

    /// Returns the variables that another table lacks, or has otherwise.
    pub(super) fn beyond(&self, other: &Self) -> impl Iterator<Item = (&str, &Variable)> {
        let mut others = other.0.iter().peekable();
        let own = self.0.iter().filter(move |chunk| {
            while others
                .next_if(|it| !Arc::ptr_eq(it, chunk) && it[0].0 <= chunk[0].0)
                .is_some()
            {}
            others.next_if(|it| Arc::ptr_eq(it, chunk)).is_none()
        });
        own.flat_map(|it| it.iter())
            .map(|(name, it)| (&**name, it))
            .filter(|(name, it)| other.get(name) != Some(it))
    }
}

impl PartialEq for VariableTable {
    fn eq(&self, other: &Self) -> bool {
        self.count() == other.count() && self.beyond(other).next().is_none()
    }
}

impl Eq for VariableTable {}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::base::collections::FlatMap;

    proptest! {
        #[test]
        fn a_table_and_its_copy_behave_as_two_maps(
            changes in prop::collection::vec((0..300u16, any::<Option<bool>>()), 0..900),
            copied_at in 0..900usize,
        ) {
            let (mut table, mut map) = (VariableTable::default(), FlatMap::new());
            let (mut old_table, mut old_map) = (table.clone(), map.clone());
            for (at, (number, change)) in changes.into_iter().enumerate() {
                if at == copied_at {
                    (old_table, old_map) = (table.clone(), map.clone());
                }
                let variable = change.map(|is_exported| Variable { value: "".into(), is_exported });
                table.put(&number.to_string(), variable.clone());
                match variable {
                    Some(it) => map.insert(number.to_string(), it),
                    None => map.remove(&number.to_string()),
                };
            }
            let all = || map.iter().map(|(name, it)| (name.as_str(), it));
            prop_assert!(table.iter().eq(all()));
            prop_assert!(table.beyond(&old_table).eq(all().filter(|it| old_map.get(it.0) != Some(it.1))));
            prop_assert_eq!(table == old_table, map == old_map);
        }
    }
}
