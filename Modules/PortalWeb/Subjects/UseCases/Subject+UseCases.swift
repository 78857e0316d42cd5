// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension Subject {
    /// The business reasons for streaming, with hoped value and observed cost.
    static let useCases = Subject(
        indexedMembers: ["tenant"],
        searchedMembers: [UseCase.kind: ["name", "description"]])
}

extension PagePath {
    static let useCases = PagePath("use-cases")
    static func useCase(_ name: String) -> PagePath { PagePath("use-cases", name) }
}
