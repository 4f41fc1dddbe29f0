// SPDX-License-Identifier: MPL-2.0

// Package transport sends one request to one broker of a cluster. It does not know the
// contents of requests. Only kafkaapi imports it.
//
//	client.go     Client: the connections to one cluster, and its options
//	request.go    Request: a message and its target; the log
//	retry.go      Send: which broker gets a request, when it is sent again, and when it has failed
//	cluster.go    the live brokers
//	bootstrap.go  the first address that responds
//	pool.go       open connections
//	conn.go       one connection, which is a sarama.Broker: versions, cancellation
//	dial.go       TCP and TLS
//	socket.go     the stream below sarama, which knows whether a request was written
//	frame.go      requests that sarama cannot express, over its connection
//	sasl.go       the credentials with which sarama logs in
//	identity.go   the user and the address that brokers see
//	subject.go    the subject of a certificate in Kafka's spelling
//	diagnose.go   why a connection failed, and which setting corrects it; diagnose_tls.go,
//	              diagnose_sasl.go
//	errors.go     errors
//	forwarded.go  requests that brokers pass on to the controllers
//	registration.go  whether a broker is registered, and whether it still responds
//
// sarama.Client and ClusterAdmin are not used: they have one connection to each broker, repeat writes by
// themselves, and drop the messages of brokers.
package transport
