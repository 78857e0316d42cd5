// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import Tenancy

/// The bodies of Kafka Connect's REST API, as far as the portal reads them. They still have their secrets.
enum ConnectAnswer {
    struct Plugin: Decodable {
        let `class`, type: String
        let version: String?
    }

    struct Status: Decodable {
        struct Part: Decodable {
            private enum CodingKeys: String, CodingKey {
                case id, state, trace
                case process = "worker_id"
            }

            let id: Int?
            let state: String
            let trace, process: String?

            var knownState: ConnectorState { ConnectorState(rawValue: state) ?? .unknown }
        }

        let connector: Part
        let tasks: [Part]
        let type: String?
    }

    struct Expansion: Decodable {
        struct Info: Decodable { let config: [String: String?] }

        let status: Status
        let info: Info?
    }

    struct Validation: Decodable {
        /// A plug-in can define a setting without validating it, and the other way round.
        struct Setting: Decodable {
            let definition: Definition?
            let value: Outcome?
        }

        let configs: [Setting]
    }

    struct Definition: Decodable {
        private enum CodingKeys: String, CodingKey {
            case name, type, required, importance, documentation, group
            case defaultValue = "default_value"
            case label = "display_name"
        }

        let name, type: String
        let required: Bool?
        let importance, documentation, group, defaultValue, label: String?
    }

    struct Outcome: Decodable {
        private enum CodingKeys: String, CodingKey {
            case name, value, errors, visible
            case choices = "recommended_values"
        }

        let name: String
        /// With the worker's variables filled in.
        let value: String?
        let errors, choices: [String?]?
        let visible: Bool?
    }
}
