# Prometheus for a Watercooler office. Enter two Pis below: Prometheus asks them for all others,
# also new ones. With two, one can be offline. Pis that both list are scraped only once.
#
# From another network, or for a closed office, Prometheus needs an API token:
#   watercooler token create Prometheus --role view
# Save the token in the file watercooler-token, and uncomment the three lines below.
global:
  scrape_interval: 30s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: watercooler
    # A sensor can be in another room than its Pi, so keep its own label.
    honor_labels: true
    # authorization: { credentials_file: watercooler-token }
    http_sd_configs:
      - url: http://meeting-room-pi.local:8080/v1/prometheus/targets
        # authorization: { credentials_file: watercooler-token }
      - url: http://kitchen-pi.local:8080/v1/prometheus/targets
        # authorization: { credentials_file: watercooler-token }
