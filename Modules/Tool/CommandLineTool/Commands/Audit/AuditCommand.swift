// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct AuditCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "audit", abstract: "Searches and verifies the audit log of changes, logins and denials.",
        subcommands: [AuditTail.self, AuditSearch.self, AuditVerify.self])
}
