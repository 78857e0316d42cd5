// SPDX-License-Identifier: Apache-2.0

internal import Text

/// The access that a request takes away, read from as much of its body as can be understood. It takes effect even if
/// the request is refused, because a provider may never send it again.
package struct Revocation: Sendable {
    /// The operation that deactivates the user.
    private(set) var deactivation: PatchOperation?
    /// The members who leave the group.
    private(set) var removal = GroupEdit()
    /// Whether a part that cannot be understood may take more away.
    private(set) var isUnclear = false

    /// - Parameter isWhole: Whether the body is that of a POST or PUT.
    package init(of type: ResourceType, in body: [UInt8], isWhole: Bool) {
        guard let json = try? SCIMValue.body(body) else {
            isUnclear = true
            return
        }
        let readings = isWhole ? PatchOperation.readings(setting: json) : PatchOperation.readings(inPatch: json)
        let operations = readings.compactMap { try? $0.get() }
        isUnclear = operations.count < readings.count
        switch type {
        case .user: readActivity(operations.filter { $0.path.name == "active" })
        case .group: readMembers(operations.filter { $0.path.name == "members" }, isWhole: isWhole)
        }
    }

    private mutating func readActivity(_ operations: [PatchOperation]) {
        for operation in operations {
            do {
                deactivation = try operation.truth(of: "active") == true ? nil : operation
            } catch {
                isUnclear = true
            }
        }
    }

    private mutating func readMembers(_ operations: [PatchOperation], isWhole: Bool) {
        removal.onlyRemoves = true
        if isWhole, operations.isEmpty { isUnclear = true }
        for operation in operations {
            do {
                try removal.changeMembers(operation)
            } catch {
                if operation.verb != .add || removal.replacesMembers { isUnclear = true }
            }
        }
        // The part that cannot be understood may name those who stay.
        if isUnclear { removal.replacesMembers = false }
    }
}
