// SPDX-License-Identifier: Apache-2.0

internal import PortalService

extension PortalPages {
    /// How long a page waits for a part that it can be shown without.
    private static let patience = Duration.seconds(2)

    /// Nil if `load` fails or takes too long.
    func unlessSlow<Value: Sendable>(_ load: @escaping @Sendable () async throws -> Value) async -> Value? {
        await withTaskGroup(of: Value?.self) { group in
            group.addTask { try? await load() }
            group.addTask {
                try? await Task.sleep(for: Self.patience)
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }
}
