//! Reads the files that the user drops on the playground as the program reads them.

use serde::Serialize;
use swarmlab_core::internal::encoding::{self, NotText, NotTextCause};
use wasm_bindgen::prelude::*;

use crate::to_json;

#[derive(Serialize)]
#[serde(untagged)]
enum DecodedFile {
    Text { text: String },
    Refused { line: usize, cause: NotTextCause },
}

/// Takes the bytes of a file, in UTF-8 or in UTF-16 with a byte order mark. Returns the JSON of
/// `{text}`, or of `{line, cause}` if they are no text. The cause is `not-utf8`, `broken-utf16` or
/// `nul`.
#[wasm_bindgen(js_name = decodeFile)]
pub fn decode_file(bytes: &[u8]) -> String {
    to_json(&match encoding::decode_text(bytes) {
        Ok(text) => DecodedFile::Text { text },
        Err(NotText { line, cause }) => DecodedFile::Refused { line, cause },
    })
}
