// SPDX-License-Identifier: Apache-2.0

package enum DocumentEndpoints {
    package static let openAPI = Endpoint<NoContent, RawContent>(.get, "openapi.json", "This document", .anybody)
}
