name: Set up the lab
description: Installs what .ci/run needs, and restores the jars of every Kafka release that its steps use.
runs:
  using: composite
  steps:
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version: 1.27.x
        check-latest: true
    - shell: bash
      run: |
        echo "JAVA_HOME=$JAVA_HOME_25_X64" >>"$GITHUB_ENV"
        echo "$JAVA_HOME_25_X64/bin" >>"$GITHUB_PATH"
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
    - uses: actions/cache@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
      with:
        path: ~/.cache/mm2doctor/kafka
        key: kafka-${{ hashFiles('fixtures/lab/fetch-kafka.sh') }}-${{ hashFiles('.ci/steps/*.sh') }}
        restore-keys: kafka-${{ hashFiles('fixtures/lab/fetch-kafka.sh') }}-
    # A cache is saved only once, so it must hold more than the releases of the first job.
    - shell: bash
      run: |
        . fixtures/lab/env.sh
        grep -hE '^(jars |versions=)' .ci/steps/*.sh | grep -oE '[0-9]+\.[0-9]+\.[0-9]+' | sort -u |
          while read -r version; do jars "$version" </dev/null; done
