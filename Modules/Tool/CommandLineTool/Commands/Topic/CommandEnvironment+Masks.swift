// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Settings

extension CommandEnvironment {
    func warnOfRenamings() { console.tell("warning: \(MaskWarning.text)") }

    func warnOfRenamings(ifMasksAreAmong settings: [Assignment]) {
        if settings.contains(where: { $0.key == Protection.maskedFieldsName && !$0.value.isEmpty }) {
            warnOfRenamings()
        }
    }
}
