// SPDX-License-Identifier: Apache-2.0

/// Settings that the installers of the release before this one wrote, and that have lost their meaning.
enum RetiredSettings {
    /// Why each has no effect.
    private static let reasons = [
        "myelin.portal.first.admin": "the portal's first administrator registers with a setup code",
        "myelin.reserve.application.names": "the names of applications are always reserved",
    ]

    static func drop(from draft: inout SettingsDraft) {
        for (name, reason) in reasons.sorted(by: { $0.key < $1.key }) {
            for setting in draft.take(where: { $0.name == name }) { draft.ignore(setting, reason) }
        }
    }
}
