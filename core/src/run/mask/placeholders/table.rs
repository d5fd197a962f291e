//! Gives each secret value its placeholder.

use std::ops::Range;

use super::places::is_distinctive;
use super::uses::ValueUses;
use crate::base::collections::{BTreeMap, BTreeSet};
use crate::base::mask::{Fit, Needles, ValueMask};
use crate::base::placeholder;
use crate::run::mask::held::order_by_urgency;
use crate::state::context::ValueDigests;

/// The values that have been replaced so far.
#[derive(Default)]
pub(super) struct PlaceholderTable {
    last_number: u32,
    /// The digests of an import. A value among them gets its placeholder again, because the user's
    /// own steps may have that.
    digests: ValueDigests,
    /// The placeholder of each of these digests.
    earlier_placeholders: BTreeMap<String, String>,
    /// The placeholder of each value.
    placeholders: BTreeMap<String, String>,
    /// The credentials and contents of secrets among these values.
    credentials: BTreeSet<String>,
    /// The credentials that the result has anyway. A placeholder for one would only make equal
    /// values differ.
    kept: BTreeSet<String>,
    /// Whether credentials are noted as kept, and not replaced.
    pub(super) is_keeping: bool,
    names: Vec<String>,
}

impl PlaceholderTable {
    /// Starts after the placeholders that a scenario has, in its texts or among its digests.
    pub(super) fn after(present: &BTreeSet<u32>, digests: ValueDigests) -> Self {
        let mut table = Self::default();
        for (placeholder, digest) in &digests.values {
            table
                .earlier_placeholders
                .insert(digest.clone(), placeholder.clone());
        }

        let of_digests = digests
            .values
            .keys()
            .flat_map(|it| placeholder::find_all(it));
        let numbers = of_digests
            .map(|it| it.number)
            .chain(present.iter().copied());
        table.last_number = numbers.max().unwrap_or_default();
        table.digests = digests;
        table
    }

    /// Returns what stands for a value. Blanks and line breaks around it stay. `name` is what the
    /// user knows it by.
    pub(super) fn hide(&mut self, name: &str, text: &str) -> String {
        let value = text.trim();
        if value.is_empty() || placeholder::is_whole(value) || self.kept.contains(value) {
            return text.to_owned();
        }
        if self.is_keeping {
            self.keep(value);
            return text.to_owned();
        }

        self.names.push(name.to_owned());
        let placeholder = self
            .placeholders
            .entry(value.to_owned())
            .or_insert_with(|| {
                let earlier = self.earlier_placeholders.get(&self.digests.digest(value));
                earlier.cloned().unwrap_or_else(|| {
                    self.last_number = self.last_number.wrapping_add(1);
                    placeholder::numbered(self.last_number)
                })
            });
        text.replacen(value, placeholder, 1)
    }

    /// Like [`Self::hide`], for a value that is also searched for where nothing points to it.
    pub(super) fn hide_credential(&mut self, name: &str, text: &str) -> String {
        self.credentials.insert(text.trim().to_owned());
        self.hide(name, text)
    }

    /// Returns a text with placeholders for the credentials in some places, which are in order.
    pub(super) fn hide_places(
        &mut self,
        name: &str,
        text: &str,
        places: &[Range<usize>],
    ) -> String {
        let mut edited = String::new();
        let mut from = 0;
        for place in places {
            edited += &text[from..place.start];
            edited += &self.hide_credential(name, &text[place.clone()]);
            from = place.end;
        }
        edited + &text[from..]
    }

    /// Leaves a value as it is, wherever it stands.
    pub(super) fn keep(&mut self, value: &str) {
        self.kept.insert(value.trim().to_owned());
    }

    pub(super) fn placeholder_of(&self, value: &str) -> Option<&str> {
        self.placeholders.get(value).map(String::as_str)
    }

    /// Returns a mask that puts in the placeholders of the credentials which no text has by chance.
    pub(super) fn mask_of_distinctive(&self, uses: &ValueUses) -> ValueMask {
        let mut needles = Needles::default();
        for value in &self.credentials {
            if let Some(placeholder) = self.placeholders.get(value)
                && is_distinctive(value)
                && !uses.is_name(value)
            {
                needles.add(value, Fit::Exact, placeholder);
            }
        }
        ValueMask::new(needles)
    }

    /// Returns the digests of the replaced values, and those of the placeholders that were `present`.
    pub(super) fn digests(&self, present: &BTreeSet<u32>) -> ValueDigests {
        let mut digests = self.digests.clone();
        digests
            .values
            .retain(|key, _| placeholder::find_all(key).any(|it| present.contains(&it.number)));

        for (value, placeholder) in &self.placeholders {
            let digest = digests.digest(value);
            digests.values.insert(placeholder.clone(), digest);
        }
        digests
    }

    /// Returns the names of what was replaced, each once and the likely credentials first.
    pub(super) fn into_names(mut self) -> Vec<String> {
        order_by_urgency(&mut self.names);
        self.names
    }
}
