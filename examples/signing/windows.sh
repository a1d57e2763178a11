say "Windows: sign a program with Authenticode and a timestamp, and check with osslsigncode"
objcopy -O pei-x86-64 /bin/true unsigned.exe # any file in Windows' format will do
# For a public timestamp authority, replace the two -TSA options with: -ts URL
quietly with_hsm osslsigncode sign -certs signer.pem -key signer.key -h sha256 -TSA-certs clock.pem -TSA-key clock.key -in unsigned.exe -out program.exe
osslsigncode verify -CAfile ca.pem -TSA-CAfile ca.pem -in program.exe >osslsigncode.txt 2>&1 || fail "$(cat osslsigncode.txt)"
shows "Signature verification: ok" cat osslsigncode.txt
shows "Timestamp Server Signature verification: ok" cat osslsigncode.txt
