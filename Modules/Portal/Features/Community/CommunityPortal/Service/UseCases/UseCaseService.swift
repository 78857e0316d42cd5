// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalService
internal import Primitives
internal import Tenancy

/// The business reasons for streaming, with hoped value and observed cost.
struct UseCaseService: SubjectService {
    let context: ServiceContext
    @Given var adoptionService: AdoptionService
    @Given var usageService: UsageService

    func create(
        _ name: String, of tenant: String, _ edit: UseCaseEdit, by account: Account
    ) async throws -> UseCase {
        let names = environments.map(\.name)
        return try await store.change {
            try $0.useCases.create(name, of: tenant, edit, environments: names, by: account)
        }
    }

    func update(_ name: String, _ edit: UseCaseEdit, by account: Account) async throws -> UseCase {
        let names = environments.map(\.name)
        return try await store.change { try $0.useCases.update(name, edit, environments: names, by: account) }
    }

    func delete(_ name: String, by account: Account) async throws {
        try await store.change { try $0.useCases.delete(name, by: account) }
    }

    func confirm(_ value: UseCase.Value, of name: String, by account: Account) async throws -> UseCase {
        try await store.change { try $0.useCases.confirm(value, of: name, by: account) }
    }

    func withdrawConfirmation(of name: String, by account: Account) async throws {
        try await store.change { try $0.useCases.withdrawConfirmation(of: name, by: account) }
    }

    /// That of all open months, in which use cases state their value.
    func currency() async throws -> Currency {
        try await store.read { try $0.billing.books(at: clock.now).currency }
    }

    func useCase(_ name: String, editableBy account: Account) async throws -> UseCase {
        try await store.read { try $0.useCases.useCase(name, editableBy: account) }
    }
}
