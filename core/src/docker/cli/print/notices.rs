//! Notices that the client prints in addition to the result of a command.

/// The notice on standard error about an image that is not in a registry
/// (moby `client/service_create.go`).
pub(crate) fn unresolved_image(image: &str) -> String {
    format!(
        "image {image} could not be accessed on a registry to record\n\
         its digest. Each node will access {image} independently,\n\
         possibly leading to different nodes running different\n\
         versions of the image.\n\n"
    )
}
