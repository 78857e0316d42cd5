// SPDX-License-Identifier: Apache-2.0

internal import SchemaRegistry
internal import Text
internal import Transport

extension WorkLane {
    /// `run`, with every failure as a refusal of the REST API.
    static func answer<Value: Sendable>(_ work: @escaping @Sendable (WorkBudget) throws -> Value)
        async throws(RegistryRefusal) -> Value
    {
        do {
            return try await run(work)
        } catch let refusal as WorkRefusal {
            throw RegistryRefusal(refusal)
        } catch let error as ParseError {
            throw .invalidSchema(error)
        } catch {
            throw error as? RegistryRefusal ?? RegistryRefusal(code: 500, "\(error)")
        }
    }
}
