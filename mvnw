#!/bin/sh
# Runs Maven for this project on a JDK that can build it.
#   JDK:   $JAVA_HOME if it is one that fits, else java on the PATH, else the usual folders
#          (exactly the wanted version first, then a newer one).
#   Maven: $MVNW_MAVEN_HOME, else mvn on the PATH, else the distribution kept in ~/.m2/wrapper,
#          else the distribution is fetched from $MVNW_REPOURL, the base address of a Maven repository,
#          or by an mvn on the PATH that is too old.
# MVNW_VERBOSE=true says what was chosen.
set -eu

dir=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
properties=$dir/.mvn/wrapper/maven-wrapper.properties
property() { sed -n "s/^$1=//p" "$properties" | tr -d '\r' | head -n 1; }
die() { printf 'mvnw: %s\n' "$*" >&2; exit 1; }
say() { [ "${MVNW_VERBOSE:-}" != true ] || printf 'mvnw: %s\n' "$*" >&2; }

least=$(property minimumMavenVersion)
case " $* " in *' quarkus:dev '*)
  # Maven finds the other modules' test fixtures only after their test-compile phase.
  set -- -DskipTests -pl :minikafka -am test-compile "$@" ;;
esac

# ---- the JDK

want=$(property javaVersion)

java_version() { # JDK home -> feature version; nothing when it is no JDK
  # On macOS /usr has stubs for java and javac, but no release file.
  [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 0
  sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release"
}

fits() { # JDK home, "exactly" or "or-newer"
  found=$(java_version "$1")
  [ -n "$found" ] || return 1
  if [ "$2" = exactly ]; then [ "$found" -eq "$want" ]; else [ "$found" -ge "$want" ]; fi
}

java_on_path() {
  found=$(command -v java 2>/dev/null) || return 0
  real=$(readlink -f "$found" 2>/dev/null) || real=$found
  if [ -f "${real%/bin/java}/release" ]; then
    printf '%s\n' "${real%/bin/java}"
  else
    # macOS's /usr/bin/java and the shims of version managers only forward to a JDK.
    (unset JAVA_HOME && "$found" -XshowSettings:properties -version 2>&1 </dev/null) | sed -n 's/^ *java\.home = //p'
  fi
}

find_jdk() {
  if [ -n "${JAVA_HOME:-}" ] && fits "$JAVA_HOME" or-newer; then
    printf '%s\n' "$JAVA_HOME"
    return
  fi
  for how in exactly or-newer; do
    for home in "$(java_on_path)" /usr/lib/jvm/* /opt/java/* /opt/jdk* /usr/local/lib/jvm/* \
      "${HOME:-/}"/.sdkman/candidates/java/* "${HOME:-/}"/.jdks/* \
      /Library/Java/JavaVirtualMachines/*/Contents/Home "${HOME:-/}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
      /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
      if [ -d "$home" ] && fits "$home" "$how"; then
        printf '%s\n' "$home"
        return
      fi
    done
  done
}

jdk=$(find_jdk)
[ -n "$jdk" ] || die "no JDK $want or newer found (JAVA_HOME is ${JAVA_HOME:-not set}, java on the PATH is" \
  "$(command -v java || echo missing)); install one or set JAVA_HOME"
if [ -n "${JAVA_HOME:-}" ] && [ "$JAVA_HOME" != "$jdk" ]; then
  printf 'mvnw: JAVA_HOME (%s) is not a JDK %s; using %s\n' "$JAVA_HOME" "$want" "$jdk" >&2
fi
JAVA_HOME=$jdk
export JAVA_HOME
say "JDK $jdk"
# Flags an older java would refuse stand here, not in .mvn/jvm.config: plain mvn then says what it needs.
MAVEN_OPTS="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow ${MAVEN_OPTS:-}"
# A build without checks is too short for the optimizing compiler to pay off.
case " $* " in *' -DskipTests '*) MAVEN_OPTS="-XX:TieredStopAtLevel=1 $MAVEN_OPTS" ;; esac
# A build needs throughput, not short pauses. Java refuses to start with two collectors.
case "$MAVEN_OPTS ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
  *-XX:+Use*GC*) ;;
  *) MAVEN_OPTS="-XX:+UseParallelGC $MAVEN_OPTS" ;;
esac
# Loading the plugins would cause full collections, and the compilers' large heaps many page faults.
MAVEN_OPTS="-XX:MetaspaceSize=512m $MAVEN_OPTS"
if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then
  MAVEN_OPTS="-XX:+UseTransparentHugePages $MAVEN_OPTS"
fi
export MAVEN_OPTS

# ---- Maven

version=$(property mavenVersion)
kept=${MAVEN_USER_HOME:-${HOME:-/tmp}/.m2}/wrapper/dists/apache-maven-$version/minikafka

maven_version() { # mvn command -> version
  "$1" -B -v 2>/dev/null | sed -n 's/.*Apache Maven \([0-9][0-9.]*\).*/\1/p' | head -n 1
}

at_least() { # version, least version
  [ "$(printf '%s\n%s\n' "$2" "$1" | sort -t. -k1,1n -k2,2n -k3,3n | head -n 1)" = "$2" ]
}

fetch() { # fetches the distribution into $kept
  repository=${MVNW_REPOURL:-}
  url=${repository%/}/org/apache/maven/apache-maven/$version/apache-maven-$version-bin.tar.gz
  mkdir -p "$(dirname "$kept")"
  tmp=$(mktemp -d "$(dirname "$kept")/fetch.XXXXXX")
  trap 'rm -rf "$tmp"' EXIT
  say "fetching Maven $version"
  if [ -z "$repository" ]; then
    url=org.apache.maven:apache-maven:$version:tar.gz:bin
    (cd "$tmp" && "$mvn" -B -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy -Dartifact="$url" \
      -DoutputDirectory="$tmp" >&2 && mv apache-maven-*.tar.gz maven.tar.gz) \
      || die "Maven $least or newer is needed, and Maven $has cannot fetch $url"
  elif command -v curl >/dev/null 2>&1; then
    curl -fsSL -o "$tmp/maven.tar.gz" "$url" || die "cannot fetch $url"
  elif command -v wget >/dev/null 2>&1; then
    wget -q -O "$tmp/maven.tar.gz" "$url" || die "cannot fetch $url"
  else
    die "neither curl nor wget is here to fetch $url"
  fi
  sum=$(property distributionSha512Sum)
  if command -v shasum >/dev/null 2>&1; then check='shasum -a 512'; else check=sha512sum; fi
  printf '%s  %s\n' "$sum" "$tmp/maven.tar.gz" | $check -c - >/dev/null 2>&1 \
    || die "$url does not match the SHA-512 in .mvn/wrapper/maven-wrapper.properties"
  tar -xzf "$tmp/maven.tar.gz" -C "$tmp"
  [ -d "$kept" ] || mv "$tmp/apache-maven-$version" "$kept"
  trap - EXIT
  rm -rf "$tmp"
}

if [ -n "${MVNW_MAVEN_HOME:-}" ]; then
  mvn=$MVNW_MAVEN_HOME/bin/mvn
  [ -x "$mvn" ] || die "MVNW_MAVEN_HOME ($MVNW_MAVEN_HOME) holds no bin/mvn"
  has=$(maven_version "$mvn")
  at_least "${has:-0}" "$least" || die "Maven $least or newer is needed; MVNW_MAVEN_HOME holds ${has:-an unknown version}"
else
  mvn=$(command -v mvn 2>/dev/null) || mvn=
  has=
  [ -z "$mvn" ] || has=$(maven_version "$mvn")
  if [ -n "$has" ] && at_least "$has" "$least"; then
    :
  elif [ -x "$kept/bin/mvn" ]; then
    mvn=$kept/bin/mvn
  elif [ -n "${MVNW_REPOURL:-}" ] || [ -n "$has" ]; then
    fetch
    mvn=$kept/bin/mvn
  else
    if [ -n "$mvn" ]; then on_path="mvn on the PATH ($mvn) is of an unknown version"; else on_path="no mvn is on the PATH"; fi
    die "Maven $least or newer is needed and $on_path; install it, set MVNW_MAVEN_HOME," \
      "or set MVNW_REPOURL to a Maven repository's base address to have $version fetched"
  fi
fi
say "Maven $mvn"

# The root POM sets these for process tests, so that a Maven run inside one resolves as the build does.
[ ! -f "${MVNW_SETTINGS:-}" ] || set -- -s "$MVNW_SETTINGS" "$@"
[ ! -f "${MVNW_GLOBAL_SETTINGS:-}" ] || set -- -gs "$MVNW_GLOBAL_SETTINGS" "$@"
[ ! -d "${MVNW_LOCAL_REPOSITORY:-}" ] || set -- "-Dmaven.repo.local=$MVNW_LOCAL_REPOSITORY" "$@"
[ "${MVNW_MODE:-}" != offline=true ] || set -- -o "$@"

# The version names the commit. A copy without its own .git must not take that of a surrounding repository.
if [ -e "$dir/.git" ]; then
  BUILD_COMMIT=$(git -C "$dir" describe --always --dirty --abbrev=40 --exclude='*' 2>/dev/null) || BUILD_COMMIT=
  export BUILD_COMMIT
fi

# Surefire sees one module at a time, so it cannot tell that a name matches no test in any of them.
case " $* " in
  *' -DskipTests '* | *'failIfNoSpecifiedTests=false '* | *' -f '*) exec "$mvn" "$@" ;;
  *' -Dtest='* | *' -Dmodule='*) ;;
  *) exec "$mvn" "$@" ;;
esac
reports=$dir/target/surefire-reports
rm -rf "$reports"
"$mvn" "$@"
grep -rqs '<testcase' "$reports" || die "FAILURE: no test ran; check the name in -Dtest or -Dmodule"
