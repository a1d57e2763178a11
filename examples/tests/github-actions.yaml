# Copy this to .github/workflows. Push the image to your registry, and put its name into the variable STRONGROOM_IMAGE.
name: tests
on: push
jobs:
  test:
    runs-on: ubuntu-latest
    services:
      kms:
        image: ${{ vars.STRONGROOM_IMAGE }}
        env:
          STRONGROOM_MODE: dev
        ports: ["4566:4566"]
        options: --health-cmd /usr/lib/strongroom/container-health --health-interval 1s
    env:
      AWS_ENDPOINT_URL: http://localhost:4566
      AWS_DEFAULT_REGION: us-east-1
      AWS_ACCESS_KEY_ID: test
      AWS_SECRET_ACCESS_KEY: test
    steps:
      - uses: actions/checkout@v4
      - run: pip install boto3 pytest && pytest
