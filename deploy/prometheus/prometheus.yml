# Prometheus for a Watercooler office. It asks one Pi for the addresses of all others, also new ones.
#
# This file works as it is on a Pi of the office, and next to the demo. On another computer, replace
# 127.0.0.1 with the IP address of a Pi. Don't use a name that ends in ".local", because the official
# builds of Prometheus can't resolve it.
#
# From another network, or for a closed office, Prometheus needs an API token:
#   watercooler tokens add Prometheus --role view
# Save the token in the file watercooler-token, and uncomment the lines with "authorization".
global:
  scrape_interval: 30s
  evaluation_interval: 30s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: watercooler
    # A sensor can be in another room than its Pi, so keep its own label.
    honor_labels: true
    # authorization: { type: Bearer, credentials_file: watercooler-token }
    http_sd_configs:
      - url: http://127.0.0.1:8080/v1/prometheus/targets
        # authorization: { type: Bearer, credentials_file: watercooler-token }
      # With a second Pi, the first can be offline. Pis that both list are scraped only once.
      # - url: http://192.168.1.21:8080/v1/prometheus/targets
      #   authorization: { type: Bearer, credentials_file: watercooler-token }
