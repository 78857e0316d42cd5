// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections
public import Primitives
public import Settings

// No broker setting gives these a default, and the controller has raised them to those of the topic's origins.
extension MetadataImage {
    /// The regions where a topic may be.
    public func residency(of topic: String) -> Residency {
        configValue(Residency.settingName, of: .topic(topic)).flatMap(Residency.init) ?? .anywhere
    }

    /// This parses text, so hot paths should read it once for each change of the image.
    public func protection(of topic: String) -> Protection {
        configs[.topic(topic)].map { own in Protection { own[$0] } } ?? Protection()
    }
}
