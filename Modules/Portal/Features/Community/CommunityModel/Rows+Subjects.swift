// SPDX-License-Identifier: Apache-2.0

public import Tenancy

extension Rows {
    public var adoption: AdoptionProgress<Self> {
        get { AdoptionProgress(rows: self) }
        _modify { yield &self[movedInto: AdoptionProgress.self] }
    }

    public var community: Community<Self> {
        get { Community(rows: self) }
        _modify { yield &self[movedInto: Community.self] }
    }
}
