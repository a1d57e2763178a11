FROM debian:12

# The first line is for the SDK and for editing. The second has the groups "compilers", "etcdctl", "gfshare" and "quickstart" of tools/packages.txt.
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72 sudo \
    etcd-client gcc libc6-dev libgfshare2 libssl-dev make opensc openssl

RUN curl --fail --silent --show-error --location --output /tmp/dotnet-install.sh https://dot.net/v1/dotnet-install.sh \
    && bash /tmp/dotnet-install.sh --channel 11.0 --install-dir /usr/share/dotnet \
    && ln -s /usr/share/dotnet/dotnet /usr/local/bin/dotnet

RUN useradd --create-home --shell /bin/bash developer && echo "developer ALL=(root) NOPASSWD: ALL" >/etc/sudoers.d/developer
