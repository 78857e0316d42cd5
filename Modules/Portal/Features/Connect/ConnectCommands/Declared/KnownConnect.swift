// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import ConnectModel
package import Text

/// A tenant's worker and connectors, as the portal has them.
package struct KnownConnect: KnownFeature {
    let worker: WorkerView?
    /// Those that the portal manages. Each brings its application, its access and its dead letter topic.
    let connectors: [ConnectorView]

    package var subjects: [String] {
        (worker.map { ["worker of \($0.tenant)"] } ?? []) + connectors.map { "connector \($0.fullName)" }
    }
    package var impliedApplications: [String] { connectors.compactMap(\.application) }
    package var impliedTopics: [String] { connectors.compactMap(\.deadLetterTopic) }

    package func declarations(in section: String) -> [JSONValue] {
        switch section {
        case "workers": worker.map { [$0.declaration] } ?? []
        case "connectors": connectors.map(\.declaration)
        default: []
        }
    }
}

extension WorkerView {
    fileprivate var declaration: JSONValue {
        .declaration([
            "tenant": .string(tenant), "url": .string(url), "user": .optional(user), "ca": .optional(ca),
            "application": .optional(application), "region": .optional(region),
            "bootstrapServers": .optional(bootstrapServers), "registryUrl": .optional(registryUrl),
        ])
    }
}

extension ConnectorView {
    fileprivate var declaration: JSONValue {
        .declaration([
            "name": .string(fullName), "format": .optional(format?.rawValue),
            "keyFormat": .optional(keyFormat?.rawValue),
            "config": JSONValue(sorting: config ?? [:], JSONValue.string),
        ])
    }
}
