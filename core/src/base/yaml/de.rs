//! A serde deserializer for the document tree.
//!
//! The deserializer's generic methods are compiled for every type that is read. So they leave the
//! work to functions that are neither generic nor inlined.

use std::cell::RefCell;
use std::fmt;

use serde::de::{
    DeserializeSeed, Deserializer, EnumAccess, Error as _, Expected, IntoDeserializer, MapAccess,
    SeqAccess, VariantAccess, Visitor,
};

use super::error::{Error, Segment};
use super::forms::ANY_FORM;
use super::scalar::Scalar;
use super::tree::NodeRef;
use crate::base::diagnostic::quoted_list;

/// The errors about unknown keys. They are collected apart, because they do not stop the decoding.
pub(super) type UnknownKeyErrors = RefCell<Vec<Error>>;

/// Deserializes one node.
#[derive(Clone, Copy)]
pub(super) struct NodeDeserializer<'a> {
    pub(super) node: NodeRef<'a>,
    pub(super) unknown_keys: &'a UnknownKeyErrors,
}

/// Maximum number of unknown keys collected.
const UNKNOWN_KEYS_MAX: usize = 200;

impl<'a> NodeDeserializer<'a> {
    fn locate<T>(self, result: Result<T, Error>) -> Result<T, Error> {
        result.map_err(|error| error.at(self.node.id))
    }

    fn expected<T>(self, what: &dyn fmt::Display) -> Result<T, Error> {
        Err(Error::expected(what).at(self.node.id))
    }

    fn child(self, node: NodeRef<'a>) -> Self {
        Self { node, ..self }
    }

    /// Reads a whole number within limits.
    fn integer<T: TryFrom<i128>>(self, min: i128, max: i128) -> Result<T, Error> {
        let number = match self.node.scalar() {
            Some(Scalar::Unsigned(number)) => Some(i128::from(number)),
            Some(Scalar::Signed(number)) => Some(i128::from(number)),
            _ => None,
        };
        let in_range = number.filter(|number| (min..=max).contains(number));
        match in_range.and_then(|number| T::try_from(number).ok()) {
            Some(number) => Ok(number),
            None => self.expected(&format!("a whole number from {min} to {max}")),
        }
    }

    fn list<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        self.locate(visitor.visit_seq(&mut Elements::new(self)))
    }

    fn map<V: Visitor<'a>>(
        self,
        visitor: V,
        fields: Option<&'static [&'static str]>,
    ) -> Result<V::Value, Error> {
        self.locate(visitor.visit_map(&mut Entries::new(self, fields)))
    }

    /// Reads text as written, even if it looks like a number.
    #[inline(never)]
    fn text(self, expected: &dyn Expected) -> Result<&'a str, Error> {
        match self.node.text() {
            Some(text) if !self.node.is_null() => Ok(text),
            _ => self.expected(&describe_expected(expected)),
        }
    }

    /// Reads the name of one of the variants of an enum.
    #[inline(never)]
    fn word(self, variants: &'static [&'static str]) -> Result<&'a str, Error> {
        let word = match self.node.text() {
            Some(word) if !self.node.is_null() => word,
            _ => return self.expected(&quoted_list(variants.iter().copied())),
        };
        if !variants.contains(&word) {
            return Err(Error::unknown_variant(word, variants).at(self.node.id));
        }
        Ok(word)
    }

    /// Collects keys that the struct does not have.
    fn look_for_unknown_keys(self, fields: &'static [&'static str]) {
        for (key, value) in self.node.entries() {
            let name = key.text().unwrap_or("");
            if fields.contains(&name) || name.starts_with("x-") {
                continue;
            }

            let mut errors = self.unknown_keys.borrow_mut();
            let is_about_entry = |error: &Error| error.failure.culprit == Some(value.id);
            if errors.len() < UNKNOWN_KEYS_MAX && !errors.iter().any(is_about_entry) {
                errors.push(Error::unknown_field(name, fields).at_key(key.id, value.id));
            }
        }
    }
}

macro_rules! integers {
    ($($method:ident: $kind:ident => $visit:ident,)*) => {
        $(fn $method<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
            let number = self.integer::<$kind>($kind::MIN.into(), $kind::MAX.into())?;
            self.locate(visitor.$visit(number))
        })*
    };
}

impl<'a> Deserializer<'a> for NodeDeserializer<'a> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        let result = match self.node.scalar() {
            Some(Scalar::Null) => visitor.visit_unit(),
            Some(Scalar::Bool(value)) => visitor.visit_bool(value),
            Some(Scalar::Unsigned(value)) => visitor.visit_u64(value),
            Some(Scalar::Signed(value)) => visitor.visit_i64(value),
            Some(Scalar::Other(text) | Scalar::Text(text)) => visitor.visit_borrowed_str(text),
            None if self.node.is_list() => return self.list(visitor),
            None => return self.map(visitor, None),
        };
        self.locate(result)
    }

    integers! {
        deserialize_i8: i8 => visit_i8,
        deserialize_i16: i16 => visit_i16,
        deserialize_i32: i32 => visit_i32,
        deserialize_i64: i64 => visit_i64,
        deserialize_u8: u8 => visit_u8,
        deserialize_u16: u16 => visit_u16,
        deserialize_u32: u32 => visit_u32,
        deserialize_u64: u64 => visit_u64,
    }

    fn deserialize_bool<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.node.scalar() {
            Some(Scalar::Bool(value)) => self.locate(visitor.visit_bool(value)),
            _ => self.expected(&"`true` or `false`"),
        }
    }

    fn deserialize_str<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        let text = self.text(&visitor)?;
        self.locate(visitor.visit_borrowed_str(text))
    }

    fn deserialize_string<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_str(visitor)
    }

    fn deserialize_char<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_str(visitor)
    }

    fn deserialize_identifier<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_str(visitor)
    }

    fn deserialize_option<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.node.is_null() {
            self.locate(visitor.visit_none())
        } else {
            visitor.visit_some(self)
        }
    }

    fn deserialize_unit<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.node.scalar() {
            Some(Scalar::Null) => self.locate(visitor.visit_unit()),
            _ => self.expected(&"nothing"),
        }
    }

    fn deserialize_unit_struct<V: Visitor<'a>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_unit(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'a>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        if name != ANY_FORM || self.node.is_map() {
            self.locate(visitor.visit_newtype_struct(self))
        } else if self.node.is_list() {
            self.list(visitor)
        } else {
            self.deserialize_str(visitor)
        }
    }

    fn deserialize_seq<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.node.is_list() {
            self.list(visitor)
        } else {
            self.expected(&"a list")
        }
    }

    fn deserialize_tuple<V: Visitor<'a>>(self, _: usize, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'a>>(
        self,
        _: &'static str,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_map<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.node.is_map() {
            self.map(visitor, None)
        } else {
            self.expected(&"a mapping")
        }
    }

    fn deserialize_struct<V: Visitor<'a>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        if !self.node.is_map() {
            return self.expected(&"a mapping");
        }
        self.look_for_unknown_keys(fields);
        self.map(visitor, Some(fields))
    }

    fn deserialize_enum<V: Visitor<'a>>(
        self,
        _: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        let word = self.word(variants)?;
        self.locate(visitor.visit_enum(VariantName(word)))
    }

    fn deserialize_ignored_any<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_unit()
    }

    serde::forward_to_deserialize_any! { <W: Visitor<'a>> i128 u128 f32 f64 bytes byte_buf }
}

/// The expected value, as described by a visitor.
fn describe_expected(visitor: &dyn Expected) -> String {
    let description = visitor.to_string();
    // The description of serde's own visitor for `String`.
    if description == "a string" {
        "text".to_owned()
    } else {
        description
    }
}

/// Iterates over the elements of a list.
struct Elements<'a> {
    list: NodeDeserializer<'a>,
    remaining: Box<dyn Iterator<Item = (u32, NodeRef<'a>)> + 'a>,
}

impl<'a> Elements<'a> {
    #[inline(never)]
    fn new(list: NodeDeserializer<'a>) -> Self {
        let remaining = Box::new(list.node.numbered_elements());
        Self { list, remaining }
    }
}

impl<'a> SeqAccess<'a> for Elements<'a> {
    type Error = Error;

    #[inline(never)]
    fn next_element_seed<T: DeserializeSeed<'a>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, Error> {
        let Some((index, node)) = self.remaining.next() else {
            return Ok(None);
        };
        let element = self.list.child(node);
        element
            .locate(seed.deserialize(element))
            .map(Some)
            .map_err(|error| error.below(Segment::Index(index)))
    }
}

/// Iterates over the entries of a mapping.
struct Entries<'a> {
    mapping: NodeDeserializer<'a>,
    remaining: Box<dyn Iterator<Item = (NodeRef<'a>, NodeRef<'a>)> + 'a>,
    /// The known keys, for a mapping that stands for a struct.
    fields: Option<&'static [&'static str]>,
    /// The key that was read last, and its value.
    current: Option<(NodeRef<'a>, NodeRef<'a>)>,
}

impl<'a> Entries<'a> {
    #[inline(never)]
    fn new(mapping: NodeDeserializer<'a>, fields: Option<&'static [&'static str]>) -> Self {
        Self {
            mapping,
            remaining: Box::new(mapping.node.entries()),
            fields,
            current: None,
        }
    }

    /// Goes to the next entry. A struct skips unknown keys and empty values.
    #[inline(never)]
    fn advance(&mut self) {
        let fields = self.fields;
        self.current = self.remaining.find(|(key, value)| {
            let name = key.text().unwrap_or("");
            fields.is_none_or(|fields| fields.contains(&name) && !value.is_null())
        });
    }

    #[inline(never)]
    fn value(&self) -> Result<NodeDeserializer<'a>, Error> {
        match self.current {
            Some((_, value)) => Ok(self.mapping.child(value)),
            None => Err(Error::custom("a value was asked for before its key")),
        }
    }

    /// Locates an error in the current value.
    #[inline(never)]
    fn below_key(&self, error: Error) -> Error {
        let Some((key, value)) = self.current else {
            return error;
        };
        let key = key.text().unwrap_or("").to_owned();
        error.at(value.id).below(Segment::Key(key))
    }
}

impl<'a> MapAccess<'a> for Entries<'a> {
    type Error = Error;

    fn next_key_seed<K: DeserializeSeed<'a>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, Error> {
        self.advance();
        let Some((key, value)) = self.current else {
            return Ok(None);
        };
        match seed.deserialize(self.mapping.child(key)) {
            Ok(key) => Ok(Some(key)),
            Err(error) => Err(error.at_key(key.id, value.id)),
        }
    }

    #[inline(never)]
    fn next_value_seed<T: DeserializeSeed<'a>>(&mut self, seed: T) -> Result<T::Value, Error> {
        seed.deserialize(self.value()?)
            .map_err(|error| self.below_key(error))
    }
}

/// The error for a variant with data, which a word alone cannot give.
const NEEDS_SETTINGS: &str = "this value needs settings: expected a mapping";

/// A word that names an enum variant.
struct VariantName<'a>(&'a str);

impl<'a> EnumAccess<'a> for VariantName<'a> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<T: DeserializeSeed<'a>>(self, seed: T) -> Result<(T::Value, Self), Error> {
        let value = seed.deserialize(self.0.into_deserializer())?;
        Ok((value, self))
    }
}

impl<'a> VariantAccess<'a> for VariantName<'a> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        Ok(())
    }

    fn newtype_variant_seed<T: DeserializeSeed<'a>>(self, _: T) -> Result<T::Value, Error> {
        Err(Error::custom(NEEDS_SETTINGS))
    }

    fn tuple_variant<V: Visitor<'a>>(self, _: usize, _: V) -> Result<V::Value, Error> {
        Err(Error::custom(NEEDS_SETTINGS))
    }

    fn struct_variant<V: Visitor<'a>>(
        self,
        _: &'static [&'static str],
        _: V,
    ) -> Result<V::Value, Error> {
        Err(Error::custom(NEEDS_SETTINGS))
    }
}
