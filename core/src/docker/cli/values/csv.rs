//! One line of comma-separated fields, as Go's `encoding/csv` reads it.

/// The fields of the line; the errors are Go's.
pub(super) fn fields(line: &str) -> Result<Vec<String>, String> {
    if line.is_empty() {
        return Err("EOF".to_owned());
    }

    let mut fields = Vec::new();
    let mut start = 0;
    loop {
        let (field, end) = if line[start..].starts_with('"') {
            quoted_field(line, start)?
        } else {
            plain_field(line, start)?
        };
        fields.push(field);
        if end == line.len() {
            return Ok(fields);
        }
        start = end + ",".len();
    }
}

/// Reads the field at `start`. Also returns its end, which is a comma or the end of the line.
fn plain_field(line: &str, start: usize) -> Result<(String, usize), String> {
    let field = line[start..].split(',').next().unwrap_or_default();
    if let Some(quote) = field.find('"') {
        return Err(parse_error(start + quote, "bare \" in non-quoted-field"));
    }
    Ok((field.to_owned(), start + field.len()))
}

/// Reads the field whose opening quote is at `start`, and in which `""` stands for a quote. Also
/// returns its end, which is a comma or the end of the line.
fn quoted_field(line: &str, start: usize) -> Result<(String, usize), String> {
    const BAD_QUOTE: &str = "extraneous or missing \" in quoted-field";

    let mut field = String::new();
    let mut unread = &line[start + 1..];
    while let Some((text, after_quote)) = unread.split_once('"') {
        field.push_str(text);
        let end = line.len() - after_quote.len();
        match after_quote.chars().next() {
            Some('"') => {
                field.push('"');
                unread = &after_quote[1..];
            }
            Some(',') | None => return Ok((field, end)),
            Some(_) => return Err(parse_error(end - 1, BAD_QUOTE)),
        }
    }
    Err(parse_error(line.len(), BAD_QUOTE))
}

fn parse_error(offset: usize, reason: &str) -> String {
    format!("parse error on line 1, column {}: {reason}", offset + 1)
}
