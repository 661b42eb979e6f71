#!/usr/bin/env bash
# make.sh writes the stores of this folder again: unusual ones that Java opens, which it checks at the end. It needs keytool of Java 17,
# openssl 3 and python3. The password is "store-pass", except for empty.p12. The keys protect nothing.
set -euo pipefail
cd "$(dirname "$0")"
rm -f -- *.jks *.p12 *.pem
tmp=$(mktemp -d); trap 'rm -rf "$tmp"' EXIT
kt() { keytool -storepass store-pass -noprompt "$@"; }
selfsigned() { openssl req -x509 -nodes -days 36500 -subj "/CN=$1" -keyout "$tmp/$1.key" -out "$tmp/$1.crt" -newkey "${@:2}"; }
export12() { openssl pkcs12 -export -inkey "$tmp/$1.key" -in "$tmp/$1.crt" -name "$1" -out "$2" -passout pass:store-pass "${@:3}"; }
selfsigned negative ec -pkeyopt ec_paramgen_curve:P-256 -set_serial -5
selfsigned brainpool ec -pkeyopt ec_paramgen_curve:brainpoolP256r1
selfsigned one ec -pkeyopt ec_paramgen_curve:P-256
selfsigned pss rsa-pss -pkeyopt rsa_keygen_bits:2048
cat "$tmp/negative.crt" "$tmp/one.crt" >negative.pem
cat "$tmp/pss.key" "$tmp/pss.crt" >pss.pem
for type in jks pkcs12; do
  ext=${type/pkcs12/p12}
  for ca in negative brainpool; do
    for alias in $ca one; do kt -keystore "$ca.$ext" -storetype $type -importcert -alias "$alias" -file "$tmp/$alias.crt"; done
  done
  for alias in one two; do
    kt -keystore "two-keys.$ext" -storetype $type -keypass store-pass -genkeypair -keyalg EC -alias $alias -dname CN=$alias -validity 36500
  done
  kt -keystore "pss.$ext" -storetype $type -keypass store-pass -genkeypair -keyalg RSASSA-PSS -alias pss -dname CN=pss -validity 36500
done
kt -keystore secret-key.p12 -importcert -alias one -file "$tmp/one.crt"
kt -keystore secret-key.p12 -genseckey -keyalg AES -keysize 128 -alias secret
export12 one sha384.p12 -macalg sha384
export12 one sha224.p12 -macalg sha224
export12 one empty.p12 -legacy -passout pass:
export12 one "$tmp/der.p12" -nomac -certpbe AES-256-CBC
# ber.p12 has indefinite lengths and strings in parts, in the file, its list of safes and the encrypted safe.
python3 - "$tmp/der.p12" >ber.p12 <<'PY'
import sys
def ber(der, depth=0):
    out = b""
    while der:
        tag, size, at = der[0], der[1], 2
        if size > 128:
            at += size - 128
            size = int.from_bytes(der[2:at], "big")
        whole, body, der = der[:at + size], der[at:at + size], der[at + size:]
        if tag & 32 and size > 100:
            out += bytes([tag, 128]) + ber(body, depth + 1) + b"\0\0"
        elif tag in (4, 128) and depth == 3 or tag == 128:
            body = ber(body, depth + 1) if tag == 4 else body
            parts = [body[i:i + 100] for i in range(0, len(body), 100)]
            out += bytes([tag | 32, 128]) + b"".join(bytes([4, len(p)]) + p for p in parts) + b"\0\0"
        else:
            out += whole
    return out
sys.stdout.buffer.write(ber(open(sys.argv[1], "rb").read()))
PY
for store in *.jks *.p12; do
  password='store-pass'; [ "$store" != empty.p12 ] || password=
  keytool -list -keystore "$store" -storepass "$password" 2>/dev/null | grep "Your keystore contains" | sed "s/^/$store: /"
done
