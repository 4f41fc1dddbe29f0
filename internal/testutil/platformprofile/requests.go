// SPDX-License-Identifier: MPL-2.0

package platformprofile

// requestsOfEventHubs joins reports from several years, and takes the newest complete range for each key.
const requestsOfEventHubs = "" +
	// https://github.com/oliveigah/klife/issues/13, 2024
	"0:0-7 1:4-6 2:0-8 3:0-5 8:0-8 9:0-8 10:0-4 11:0-9 12:0-4 13:0-5 " +
	// https://github.com/Azure/azure-event-hubs-for-kafka/issues/69, older
	"15:0-1 16:0-1 19:0-2 20:0-2 23:0-0 " +
	// https://github.com/Azure/azure-event-hubs-for-kafka/issues/209, 2022. It has no request that changes configs.
	"32:0-2 36:0-1 37:0-1 42:0-0 " +
	// Unconfirmed: newer versions that fit the others, and that no key above 44 is offered.
	"14:0-5 17:0-1 18:0-3 22:0-1"

// requestsOfMSKServerless is from 2022.
const requestsOfMSKServerless = "" +
	// https://github.com/segmentio/topicctl/issues/69, which also names 46 as offered and 45 as missing
	"0:7-9 1:10-12 2:5-6 3:7-11 8:6-8 9:5-7 10:2-3 11:4-7 12:2-4 13:2-4 14:2-5 15:2-5 16:2-4 17:1-1 18:2-3 " +
	"19:3-7 20:3-6 22:1-4 23:2-4 24:1-3 46:0-0 " +
	// Unconfirmed: all other keys above 24. https://github.com/provectus/kafka-ui/issues/3331 names 35 as missing.
	"32:2-4 33:1-2 36:0-2 37:1-3 42:1-2 44:0-1"

// requestsOfRedpanda is from src/v/kafka/server/handlers/ of its source code.
const requestsOfRedpanda = "" +
	// Commit 1c6cff34ea, 2024
	"0:0-7 1:4-11 2:0-4 3:0-8 8:1-8 9:1-7 10:0-3 11:0-6 12:0-4 13:0-4 14:0-4 15:0-5 16:0-4 17:0-1 18:0-3 19:0-6 " +
	"20:0-5 21:0-2 22:0-3 23:0-4 24:0-3 25:0-1 26:0-3 28:0-3 29:0-2 30:0-2 31:0-2 32:0-4 33:0-2 35:0-2 36:0-2 " +
	"37:0-3 42:0-2 44:0-1 45:0-0 46:0-0 47:0-0 48:0-1 49:0-1 61:0-0 65:0-0 66:0-0 " +
	// Commit 647607a7 has these keys. Their versions are unconfirmed.
	"50:0-0 51:0-0 60:0-0"
