// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Foundation
import PortalService
import Testing
import WireProtocol

@Suite("the audit entries that wait in a portal")
final class AuditBacklogTests {
    private let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func action(_ number: Int) -> Admin.AuditedAction { .with { $0.action = "action \(number)" } }

    @Test("outlast the process in their order, until they are sent")
    func restart() {
        var backlog = AuditBacklog(in: folder)
        for number in 0..<12 { backlog.append(action(number)) }
        backlog.removeFirst(2)
        var next = AuditBacklog(in: folder)
        next.append(action(12))
        #expect(AuditBacklog(in: folder).first(50) == (2...12).map(action))
        next.removeFirst(11)
        #expect(AuditBacklog(in: folder).count == 0)
    }

    @Test("are a fault while they cannot be saved")
    func unwritableFolder() throws {
        try Data().write(to: URL(filePath: folder))
        var backlog = AuditBacklog(in: folder)
        backlog.append(action(0))
        #expect(backlog.fault != nil && backlog.count == 1)
        try FileManager.default.removeItem(atPath: folder)
        backlog.save()
        #expect(backlog.fault == nil && AuditBacklog(in: folder).first(1) == [action(0)])
    }
}
