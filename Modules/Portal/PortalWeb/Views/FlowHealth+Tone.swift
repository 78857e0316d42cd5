// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension FlowHealth.State {
    var tone: Tone {
        switch self {
        case .healthy: .good
        case .unknown: .neutral
        case .behind, .paused: .warning
        case .failing: .bad
        }
    }
}
