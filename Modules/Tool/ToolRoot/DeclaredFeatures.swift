// SPDX-License-Identifier: Apache-2.0

import AlertsCommands
package import CommandLineTool
import CommunityCommands
import ConnectCommands

/// The features that have lists in the files of `plan`, `apply` and `export`.
package let declaredFeatures: [any DeclaredFeature.Type] = [
    DeclaredUseCases.self, DeclaredConnect.self, DeclaredWebhooks.self, DeclaredAlerts.self,
]
