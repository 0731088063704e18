Name: swarmd
Version: %{release_of}
Release: 1
Summary: Container orchestrator compatible with Docker Swarm
License: Apache-2.0
Requires: bash, shadow-utils, util-linux, glibc >= %{glibc_version}, libstdc++, libz.so.1()(64bit)
Recommends: nftables
Recommends: haproxy
Recommends: restic >= 0.14
Suggests: (docker-ce or podman)
# What it needs is told above, and libraries of its own Java are nobody else's.
AutoReqProv: no

# The start-up caches fit only the files they were created with: nothing is stripped or packed again.
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w12.zstdio

%description
Runs services on a cluster of machines, restarts them when machines fail, and
connects them by networks and published ports. It is controlled by the docker
command line, or by its own, swarmctl.

%install
cp -al %{system}/. %{buildroot}/
mkdir -p %{buildroot}/usr/share/zsh/site-functions %{buildroot}/var/lib/swarmd
mv %{buildroot}/usr/share/zsh/vendor-completions/* %{buildroot}/usr/share/zsh/site-functions/
rmdir %{buildroot}/usr/share/zsh/vendor-completions
mv %{buildroot}/usr/share/doc %{buildroot}/usr/share/licenses

%files
%defattr(-,root,root)
%dir /etc/swarmd
%config(noreplace) %attr(0600,root,root) /etc/swarmd/swarmd.conf
%config(noreplace) /etc/needrestart/conf.d/swarmd.conf
%dir %attr(0700,root,root) /var/lib/swarmd
/usr/bin/*
/usr/sbin/*
/usr/lib/swarmd
/usr/libexec/docker/cli-plugins/docker-deploy
/usr/lib/systemd/system/*
/usr/lib/firewalld/zones/swarmd.xml
/usr/share/swarmd
%license /usr/share/licenses/swarmd
/usr/share/man/man*/*
/usr/share/bash-completion/completions/*
/usr/share/zsh/site-functions/*
/usr/share/fish/vendor_completions.d/*

%pre
getent group docker > /dev/null || groupadd --system docker

%post
/usr/share/swarmd/after-installation

%preun
if [ "$1" = 0 ]; then
  [ ! -d /run/systemd/system ] || systemctl disable swarmd.service swarmd.socket
  /usr/share/swarmd/before-removal
fi

%posttrans
[ ! -d /run/systemd/system ] || systemctl try-restart swarmd.service
