// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol

extension Admin.AccessRule {
    init(_ type: String, _ name: String, _ pattern: String, for principal: String, _ operation: String) {
        self.init()
        (resourceType, resourceName, patternType) = (type, name, pattern)
        (self.principal, host, self.operation, permission) = (principal, "*", operation, "allow")
    }
}
