//! Errors in stack files: docker's message and the location.

use super::advice;
use crate::base::diagnostic::Span;
use crate::docker::cli::ClientRelease;

/// An error in a stack file, or a missing object that it refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComposeError {
    /// Docker's message.
    pub message: String,
    /// The file, if known.
    pub(crate) file: String,
    /// The location in the file, if known.
    pub(crate) span: Option<Span>,
    /// How to fix it.
    pub(crate) help: Option<String>,
    /// The output that docker logs before the error.
    pub(crate) notices: Box<str>,
    /// Whether only the simulator refuses the file.
    pub(crate) is_unsupported: bool,
    pub(super) rewording: Option<Box<Rewording>>,
}

/// The message that later clients have for an error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Rewording {
    /// The minor version of the first client 29 that has it.
    pub(super) since_minor: u32,
    pub(super) message: String,
}

impl Rewording {
    /// From Docker 29, a message begins in lower case.
    pub(super) fn in_lower_case(message: &str) -> Self {
        let mut message = message.to_owned();
        if let Some(first_letter) = message.get_mut(..1) {
            first_letter.make_ascii_lowercase();
        }
        Self {
            since_minor: 0,
            message,
        }
    }
}

impl ComposeError {
    /// Returns the message of a release of the client.
    pub(crate) fn message_of(&self, client: ClientRelease) -> &str {
        match &self.rewording {
            Some(later) if client.is_from_29(later.since_minor) => &later.message,
            _ => &self.message,
        }
    }

    /// Marks the message as one that begins in lower case from Docker 29.
    pub(super) fn lower_case_from_29(mut self) -> Self {
        self.rewording = Some(Box::new(Rewording::in_lower_case(&self.message)));
        self
    }

    /// The error for a file that takes in more text than the simulation holds.
    pub(super) fn too_large(what: &str) -> Self {
        let mebibytes = crate::base::budget::TEXT_BYTES_MAX >> 20;
        Self::new(format!(
            "the {what} that the stack file takes in are over the limit of {mebibytes} MiB"
        ))
        .unsupported()
    }

    /// An error without a location.
    pub(crate) fn new(message: impl Into<String>) -> Self {
        Self {
            message: message.into(),
            file: String::new(),
            span: None,
            help: None,
            notices: Box::default(),
            rewording: None,
            is_unsupported: false,
        }
    }

    /// An error at a location.
    pub(crate) fn at(span: Span, message: impl Into<String>) -> Self {
        Self {
            span: Some(span),
            ..Self::new(message)
        }
    }

    /// Marks the error as one that only the simulator has.
    pub(super) fn unsupported(mut self) -> Self {
        self.is_unsupported = true;
        self
    }

    /// Sets the file, unless the error has one already.
    pub(crate) fn in_file(mut self, file: &str) -> Self {
        if self.file.is_empty() {
            file.clone_into(&mut self.file);
        }
        self
    }

    /// Sets the output that docker logs before the error.
    pub(crate) fn with_notices(mut self, notices: &str) -> Self {
        self.notices = notices.into();
        self
    }

    /// Sets the advice on how to fix the error.
    pub(crate) fn with_help(mut self, help: Option<String>) -> Self {
        self.help = help;
        self
    }

    /// The hint after docker's message: the location as `file:line:column`, and how to fix the
    /// error.
    pub(crate) fn hint(&self) -> Option<String> {
        if let Some(span) = self.span
            && !self.file.is_empty()
        {
            let location = format!("{}:{}:{}", self.file, span.line, span.column);
            return Some(match &self.help {
                Some(help) => format!("{location}: {help}"),
                None => location,
            });
        }
        self.help.clone()
    }
}

/// The reason why a service cannot be converted.
pub(super) struct ConvertError {
    pub(super) message: String,
    /// The location, if it is more precise than that of the service.
    pub(super) span: Option<Span>,
    /// How to fix it.
    pub(super) help: Option<String>,
    pub(super) is_unsupported: bool,
    pub(super) rewording: Option<Box<Rewording>>,
}

impl ConvertError {
    /// An error at a location inside the service.
    pub(super) fn at(span: Span, message: String) -> Self {
        Self {
            span: Some(span),
            ..message.into()
        }
    }

    /// An error that only the simulator has.
    pub(super) fn unsupported(span: Span, message: &str) -> Self {
        Self {
            span: Some(span),
            is_unsupported: true,
            ..message.to_owned().into()
        }
    }
}

impl From<String> for ConvertError {
    fn from(message: String) -> Self {
        Self {
            message,
            span: None,
            help: None,
            is_unsupported: false,
            rewording: None,
        }
    }
}

/// The error for a reference to an undefined object.
pub(super) fn undefined<'k>(
    kind: &str,
    name: &str,
    span: Option<Span>,
    defined_names: impl IntoIterator<Item = &'k String>,
) -> ConvertError {
    let suggestion = advice::did_you_mean(name, defined_names.into_iter().map(String::as_str));
    let help = suggestion.unwrap_or_else(|| {
        format!("describe it under `{kind}s` at the top level, or write it there as external")
    });
    ConvertError {
        message: format!("undefined {kind} {name:?}"),
        span,
        help: Some(help),
        is_unsupported: false,
        rewording: None,
    }
}
