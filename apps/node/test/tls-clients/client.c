/* Usage: client CA_FILE PORT NAME. Verifies the server on 127.0.0.1 as NAME with Mbed TLS 4. */
#include <mbedtls/net_sockets.h>
#include <mbedtls/ssl.h>
#include <psa/crypto.h>
#include <stdio.h>

#define CHECK(call) \
  do { \
    int error = (call); \
    if (error != 0) { \
      fprintf(stderr, "%s: -0x%x\n", #call, -error); \
      return 1; \
    } \
  } while (0)

int main(int argc, char **argv) {
  mbedtls_x509_crt ca;
  mbedtls_net_context net;
  mbedtls_ssl_config config;
  mbedtls_ssl_context ssl;
  mbedtls_x509_crt_init(&ca);
  mbedtls_net_init(&net);
  mbedtls_ssl_config_init(&config);
  mbedtls_ssl_init(&ssl);
  CHECK(psa_crypto_init());
  CHECK(mbedtls_x509_crt_parse_file(&ca, argv[1]));
  CHECK(mbedtls_ssl_config_defaults(&config, MBEDTLS_SSL_IS_CLIENT, MBEDTLS_SSL_TRANSPORT_STREAM, MBEDTLS_SSL_PRESET_DEFAULT));
  mbedtls_ssl_conf_authmode(&config, MBEDTLS_SSL_VERIFY_REQUIRED);
  mbedtls_ssl_conf_ca_chain(&config, &ca, NULL);
  CHECK(mbedtls_ssl_setup(&ssl, &config));
  CHECK(mbedtls_ssl_set_hostname(&ssl, argv[3]));
  CHECK(mbedtls_net_connect(&net, "127.0.0.1", argv[2], MBEDTLS_NET_PROTO_TCP));
  mbedtls_ssl_set_bio(&ssl, &net, mbedtls_net_send, mbedtls_net_recv, NULL);
  CHECK(mbedtls_ssl_handshake(&ssl));
  puts("ok");
  return 0;
}
