// SPDX-License-Identifier: Apache-2.0

// This module has no interface. The tool links it, and its functions take the place of those of the libraries.
