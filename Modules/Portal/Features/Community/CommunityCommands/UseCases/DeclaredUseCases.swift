// SPDX-License-Identifier: Apache-2.0

package import CommandLineTool
import CommunityModel
import PortalAPI
import Tenancy
package import Text

/// The use cases that files declare.
package struct DeclaredUseCases: DeclaredFeature {
    fileprivate static let section = "useCases"

    package static let sections = [section]
    package static let stage = DeclaredStage.afterProducts

    private var useCases: [DeclaredUseCase] = []

    package init() {}

    package mutating func read(_ file: FileSections, noting failures: inout Failures) {
        useCases += file.items(Self.section, noting: &failures, DeclaredUseCase.init)
    }

    package var items: [DeclaredItem] {
        useCases.map {
            DeclaredItem(subject: $0.subject, name: "use case '\($0.name)'", tenant: $0.tenant, place: $0.place)
        }
    }

    package static func known(of tenant: String, in environment: String, at portal: PortalSession) async throws
        -> KnownUseCases
    {
        KnownUseCases(useCases: try await portal.list(UseCaseEndpoints.useCases, query: ["tenant": tenant]))
    }

    package func changes(in comparison: Comparison, noting failures: inout Failures) -> [Change] {
        failures.each(of: useCases) { try $0.change(in: comparison) }
    }

    package mutating func forget(applications: Set<String>) {
        for index in useCases.indices { useCases[index].edit.applications?.removeAll(where: applications.contains) }
    }
}

/// A tenant's use cases, as the portal has them.
package struct KnownUseCases: KnownFeature {
    let useCases: [UseCaseView]

    package var subjects: [String] { useCases.map { "use case \($0.name)" } }
    package var impliedApplications: [String] { [] }
    package var impliedTopics: [String] { [] }

    package func declarations(in section: String) -> [JSONValue] {
        section == DeclaredUseCases.section ? useCases.map(\.declaration) : []
    }
}

extension UseCaseView {
    fileprivate var declaration: JSONValue {
        .declaration([
            "name": .string(name), "description": .string(description), "stage": .string(stage.rawValue),
            "value": value.map { ["kind": .string($0.kind.rawValue), "amountPerYear": .integer($0.amountPerYear)] }
                ?? .null,
            "effort": .optional(effort?.rawValue), "applications": .strings(applications),
        ])
    }
}
