//! The functions of 0.1 whose errors do not say whether they are the simulator's own.

use serde_json::Value;

use crate::base::diagnostic::Span;
use crate::base::go_template::Template;
use crate::base::ids::TaskId;
use crate::docker::compose::{self, ComposeError, Purpose, ServiceConfig, StackConfig};
use crate::docker::container_fs;
use crate::shell::{Files, HostShells};
use crate::state::model::{ServiceSpec, SpecForm};
use crate::swarm::Swarm;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StackError {
    pub message: String,
    pub file: String,
    pub span: Option<Span>,
    pub help: Option<String>,
    pub notices: String,
}

impl StackError {
    fn from_compose(error: ComposeError) -> Self {
        Self {
            message: error.message,
            file: error.file,
            span: error.span,
            help: error.help,
            notices: error.notices.into(),
        }
    }

    pub fn hint(&self) -> Option<String> {
        let mut error = ComposeError::new("").in_file(&self.file);
        error.span = self.span;
        error.with_help(self.help.clone()).hint()
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StackService {
    pub key: String,
    pub spec: ServiceSpec,
    pub form: SpecForm,
    pub image: String,
    pub refusal: Option<String>,
}

pub fn load(
    client: &HostShells,
    names: &[String],
    purpose: Purpose,
) -> Result<StackConfig, StackError> {
    compose::load_files(client, names, purpose).map_err(StackError::from_compose)
}

pub fn check_images(config: &StackConfig) -> Result<(), StackError> {
    compose::require_images(config).map_err(StackError::from_compose)
}

pub fn service(
    stack: &str,
    service: &ServiceConfig,
    config: &StackConfig,
) -> Result<StackService, StackError> {
    let converted =
        compose::convert_service(stack, service, config).map_err(StackError::from_compose)?;
    Ok(StackService {
        key: converted.key,
        spec: converted.spec,
        form: converted.form,
        image: converted.image,
        refusal: converted.refusal.map(|refusal| refusal.error),
    })
}

pub fn set_container_files(swarm: &mut Swarm, id: TaskId, files: &Files) -> Result<(), String> {
    container_fs::set_container_files(swarm, id, files).map_err(|it| it.error)
}

impl Template {
    pub fn parse(text: &str) -> Result<Self, String> {
        Self::parse_format(text).map_err(|it| it.error)
    }

    pub fn execute(&self, value: &Value, type_name: &str) -> Result<String, String> {
        self.render(value, type_name).map_err(|it| it.error)
    }

    pub fn execute_on(&self, object: &str, type_name: &str) -> Result<String, String> {
        self.render_json(object, type_name).map_err(|it| it.error)
    }
}
