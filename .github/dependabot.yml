version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # One pull request, as each runs CI for an hour. Major versions get their own.
      libraries:
        update-types: [minor, patch]
    ignore:
      # Later versions do not run on Maven 3.8.
      - dependency-name: org.codehaus.mojo:flatten-maven-plugin
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ['*']
