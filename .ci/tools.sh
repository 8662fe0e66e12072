# shellcheck shell=bash
# Installs the packages in tools.txt and adds them to PATH and NODE_PATH. Source it from the project directory.
# A failed install is only a warning, because the programs may be there already. TestTools checks each one.
tools=${MINIKAFKA_TOOLS:-${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/minikafka-tools}

apt_get() {
  local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq)
  [ "$(id -u)" -eq 0 ] || apt=(sudo -n "${apt[@]}")
  "${apt[@]}" "$@"
}

install_debian() {
  [ "$(dpkg-query -W -f '${db:Status-Status}\n' "$@" 2>&1 | sort -u)" != installed ] || return 0
  apt_get update
  apt_get install --no-install-recommends "$@"
}

# Runs none of a package's scripts, and does not install its dependencies.
install_unpacked() (
  [ "$(cat "$tools/unpacked/packages" 2>/dev/null)" != "$*" ] || return 0
  mkdir -p "$tools/unpacked" && cd "$tools/unpacked" || return
  apt-get -qq download "$@" || { apt_get update && apt-get -qq download "$@"; } || return
  for package in ./*.deb; do dpkg-deb -x "$package" . && rm "$package" || return; done
  echo "$*" >packages
)

conda_environment() {
  [ "$(cat "$tools/$1/packages" 2>/dev/null)" != "${*:2}" ] || return 0
  micromamba create -q -y -p "$tools/$1" -c conda-forge "${@:2}" && echo "${*:2}" >"$tools/$1/packages"
}

install_conda() { conda_environment conda "$@"; }

# The newest Python, as the command newest-python.
install_newest() {
  conda_environment newest "$@" && mkdir -p "$tools/bin" && ln -sf ../newest/bin/python3 "$tools/bin/newest-python"
}

# Conda packages with a Python of their own, which stays off the PATH.
install_lint() {
  conda_environment lint "$@" && mkdir -p "$tools/bin" || return
  for package; do ln -sf "../lint/bin/${package%%=*}" "$tools/bin/" || return; done
}

install_npm() {
  npm install --prefix "$tools/npm" --no-audit --no-fund --loglevel=error "$@"
}

for registry in debian unpacked conda newest lint npm; do
  packages=$(awk -v registry="$registry" '$1 == registry { printf "%s ", $2 }' .ci/tools.txt)
  # shellcheck disable=SC2086 # one word per package
  [ -z "$packages" ] || "install_$registry" $packages \
    || echo "WARNING: cannot install ${packages}from $registry" >&2
done
export PATH="$PATH:$tools/bin:$tools/unpacked/usr/sbin:$tools/conda/bin:$tools/npm/node_modules/.bin"
export NODE_PATH="$tools/npm/node_modules${NODE_PATH:+:$NODE_PATH}"
