"""Usage: client.py CA_FILE PORT NAME. Verifies the server on 127.0.0.1 as NAME."""
import socket
import ssl
import sys

ca_file, port, name = sys.argv[1:]
context = ssl.create_default_context(cafile=ca_file)
context.verify_flags |= ssl.VERIFY_X509_STRICT  # The default from Python 3.13.
context.wrap_socket(socket.create_connection(("127.0.0.1", int(port))), server_hostname=name)
print("ok")
