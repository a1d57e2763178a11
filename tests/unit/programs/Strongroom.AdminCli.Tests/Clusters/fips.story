$ strongroom fips enable --dir here --fips-module '' --fips-config fips.cnf
2> each need a file.
[exit 1]
$ strongroom fips enable --dir here --fips-module fips.so --fips-config ''
2> each need a file.
[exit 1]
$ strongroom fips enable --dir here --fips-module fips.so --fips-config fips.cnf --fips-certificate 0
2> is a number from 1 to 99999.
[exit 1]
$ strongroom fips enable --dir here --fips-module fips.so --fips-config fips.cnf --fips-certificate 100000
2> is a number from 1 to 99999.
[exit 1]
$ strongroom fips enable --dir here --fips-module fips.so --fips-config fips.cnf --fips-certificate 99999
2> Nothing was changed:
[exit 1]
$ test ! -e here/fips.json
$ strongroom fips enable --dir here --fips-module fips.so --fips-config fips.cnf --fips-certificate 1
2> Nothing was changed:
[exit 1]
